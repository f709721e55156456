package dev.palisade.test.recipes;

import static dev.palisade.test.recipes.Patience.LONG;
import static dev.palisade.test.recipes.Patience.eventually;
import static dev.palisade.test.recipes.Patience.meter;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.TxnStep;
import dev.palisade.client.UnguardedException;
import dev.palisade.client.WriteOptions;
import dev.palisade.recipes.shards.Shard;
import dev.palisade.recipes.shards.ShardGroup;
import dev.palisade.recipes.shards.ShardHandler;
import dev.palisade.recipes.shards.ShardListener;
import dev.palisade.recipes.shards.ShardMetrics;
import dev.palisade.recipes.shards.ShardOptions;
import dev.palisade.recipes.shards.ShardOwner;
import dev.palisade.recipes.shards.ShardOwners;
import dev.palisade.recipes.shards.Shards;
import dev.palisade.test.ClientLink;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Palisade(nodes = 1)
@Timeout(300)
class ShardsIT {
  private static final ShardOptions TWELVE = ShardOptions.of(12).ttl(ofSeconds(60)).grace(LONG);

  private final TestCluster cluster;
  private final PalisadeClient client;
  private final List<ShardGroup> members = new ArrayList<>();

  /** The newest ownership of each shard, and how many there were of all. */
  private final Map<Integer, Shard> newest = new ConcurrentHashMap<>();

  private final AtomicInteger takes = new AtomicInteger();

  private final ShardListener noting =
      new ShardListener() {
        @Override
        public void onAssigned(Shard shard) {
          newest.put(shard.id(), shard);
          takes.incrementAndGet();
        }

        @Override
        public void onRevoked(Shard shard) {}
      };

  ShardsIT(TestCluster cluster) {
    this.cluster = cluster;
    client = cluster.newClient(settings -> settings.timeout(LONG));
  }

  @AfterEach
  void closeTheMembers() {
    members.forEach(ShardGroup::close);
  }

  @Test
  void theNextOwnerReadsTheLastCheckpointAndNoFormerOwnerWrites() {
    ClientLink link = cluster.newLink();
    ShardOptions one = ShardOptions.of(1).ttl(ofSeconds(5)).grace(Duration.ZERO);
    ShardGroup first = keep(Shards.join(cluster.newClient(link::connect), "g", one, noting));
    eventually().until(() -> takes.get() == 1);
    Shard former = newest.get(0);
    former.checkpoint("7", TxnStep.put(former.key("sum"), "28"));
    join(one.ttl(LONG));

    link.cut();

    eventually().until(() -> takes.get() == 2);
    Shard next = newest.get(0);
    assertThat(former.isHeld()).isFalse();
    assertThat(next.checkpoint()).contains("7");
    assertThat(next.token().token()).isGreaterThan(former.token().token());
    assertThatThrownBy(
            () -> client.put(next.key("sum"), "0", WriteOptions.fencedBy(former.token())))
        .isInstanceOf(FencedException.class);
    assertThatThrownBy(() -> client.put(next.key("sum"), "0"))
        .isInstanceOf(UnguardedException.class);
    assertThat(client.get("shards/g/data/0/sum").text()).contains("28");
    eventually().until(() -> meter(new ShardMetrics(first), "palisade.shards.lost") == 1);
    cluster.heal();
  }

  @Test
  @Tag("long")
  void onlyTheFewestShardsMoveAndEachWaitsForItsLastCheckpoint() {
    CountDownLatch allStopping = new CountDownLatch(6);
    ShardHandler handler =
        shard -> {
          noting.onAssigned(shard);
          shard.awaitRevoked(LONG);
          allStopping.countDown();
          allStopping.await(); // Moves that ran one after the other would hang here.
          shard.checkpoint("last");
        };
    ShardGroup a = keep(Shards.join(client, "g", TWELVE.member("a").stopLimit(LONG), handler));
    awaitShares(12, a);

    ShardGroup b = join(TWELVE.member("b"));
    awaitShares(6, a, b);
    ShardGroup c = join(TWELVE.member("c"));
    awaitShares(4, a, b, c);
    b.leave();
    awaitShares(6, a, c);

    eventually().untilAsserted(() -> assertThat(takes).hasValue(12 + 6 + 4 + 4));
    assertThat(c.owned())
        .allSatisfy(id -> assertThat(newest.get(id).checkpoint()).contains("last"));
    long idle = client.get("any").revision();
    eventually().during(ofSeconds(1)).until(() -> client.get("any").revision() == idle);
  }

  @Test
  @Tag("long")
  void aMemberThatRestartsGetsItsShardsBackAndItsTwinStandsBy() {
    ShardGroup a = join(TWELVE.member("a"));
    ShardGroup b = join(TWELVE.member("b"));
    awaitShares(6, a, b);
    Set<Integer> ofB = b.owned();
    List<FenceToken> ofA = tokensOf(a);
    ShardGroup twin = join(TWELVE.member("b"));
    eventually().during(ofSeconds(1)).until(() -> twin.owned().isEmpty());

    b.close();
    eventually().until(() -> twin.owned().equals(ofB));
    twin.close();
    eventually().during(ofSeconds(1)).until(() -> a.owned().size() == 6);
    ShardGroup restarted = join(TWELVE.member("b"));

    eventually().until(() -> restarted.owned().equals(ofB));
    assertThat(tokensOf(a)).isEqualTo(ofA);
  }

  @Test
  @Tag("long")
  void theFirstMemberBackAfterAnOutageWaitsForTheOthers() {
    ShardOptions options = TWELVE.ttl(ofSeconds(3));
    ShardGroup a = join(options.member("a"));
    ShardGroup b = join(options.member("b"));
    awaitShares(6, a, b);
    Set<Integer> ofA = a.owned();

    cluster.node(1).kill();
    eventually().until(() -> a.owned().isEmpty() && b.owned().isEmpty());
    b.close();
    cluster.heal();

    eventually().until(() -> client.get("shards/g/members/b").kv().isEmpty());
    eventually().during(ofSeconds(1)).until(() -> a.owned().equals(ofA));
    awaitShares(6, a, join(options.member("b")));
    assertThat(a.owned()).isEqualTo(ofA);
  }

  @Test
  @Tag("long")
  void aHandlerThatThrowsOrHangsIsReportedAndBlocksNoOtherShard() {
    Semaphore gate = new Semaphore(0);
    AtomicInteger attempts = new AtomicInteger();
    ShardHandler handler =
        shard -> {
          if (shard.id() == 0 && attempts.incrementAndGet() == 1) {
            throw new AssertionError("the first attempt fails");
          } else if (shard.id() == 11) {
            gate.acquireUninterruptibly();
          }
          shard.awaitRevoked(LONG);
        };
    ShardGroup a = keep(Shards.join(client, "g", TWELVE.stopLimit(ofSeconds(2)), handler));
    eventually().until(() -> attempts.get() == 2);
    eventually().until(() -> meter(new ShardMetrics(a), "palisade.shards.hangs") >= 1);

    ShardGroup b = join(TWELVE);

    awaitShares(6, a, b);
    assertThat(b.owned()).contains(11);
    assertThat(meter(new ShardMetrics(a), "palisade.shards.failures")).isEqualTo(1);
    gate.release();
  }

  @Test
  @Tag("long")
  void aGroupRecoversFromWhatAnOperatorDeletes() {
    ShardGroup a = join(TWELVE.member("a"));
    eventually().until(() -> takes.get() == 12);

    client.delete("shards/g/owners/3");
    eventually().until(() -> takes.get() == 13);
    client.put("shards/g/plan", "nonsense");
    eventually().until(() -> meter(new ShardMetrics(a), "palisade.shards.errors") > 0);
    assertThat(a.owned()).hasSize(12);
    client.delete("shards/g/plan");
    client.delete("shards/g/members/a");

    eventually().until(() -> client.get("shards/g/members/a").kv().isPresent());
    eventually().until(() -> newest.values().stream().noneMatch(Shard::isRevoked));
  }

  @Test
  @Tag("long")
  void aRouterFollowsTheOwnersWhoseKeysHaveTheDocumentedForm() {
    try (ShardOwners owners = Shards.owners(client, "g")) {
      assertThat(owners.ownerOfKey("order-1")).isEmpty();
      ShardGroup a = join(TWELVE.member("a").address("10.0.0.7:80"));

      Optional<ShardOwner> owner = Optional.of(new ShardOwner("a", "10.0.0.7:80"));
      eventually().until(() -> owners.ownerOfKey("order-1").equals(owner));
      awaitShares(12, a);
      assertThat(Shards.shardOf("123456789", 1_000)).isEqualTo(0xCBF43926L % 1_000);
      assertThat(Stream.of("group", "plan", "members/a", "owners/11"))
          .map(key -> client.get("shards/g/" + key).text().orElseThrow())
          .containsExactly(
              "{\"version\":1,\"shards\":12,\"protect\":true}",
              "{\"version\":1,\"members\":{\"a\":\"0-11\"}}",
              "{\"version\":1,\"member\":\"a\",\"address\":\"10.0.0.7:80\"}",
              "{\"version\":1,\"member\":\"a\",\"address\":\"10.0.0.7:80\"}");
      a.close();
      eventually().until(() -> owners.ownerOfKey("order-1").isEmpty());
    }
  }

  @Test
  @Tag("long")
  void aGroupGrowsAndIsDeletedOnlyWithoutMembers() {
    ShardGroup a = join(TWELVE);
    eventually().until(() -> takes.get() == 12);
    newest.get(5).checkpoint("kept");
    assertThatThrownBy(() -> join(ShardOptions.of(13)))
        .hasMessageContaining("has 12 shards, but this member expects 13");
    assertThatThrownBy(() -> Shards.grow(client, "g", 13)).hasMessageContaining("has members");
    assertThatThrownBy(() -> Shards.delete(client, "g")).hasMessageContaining("has members");
    a.close();

    Shards.grow(client, "g", 1_200);
    ShardGroup b = join(ShardOptions.of(1_200).ttl(LONG));
    eventually().until(() -> takes.get() == 12 + 1_200);
    assertThat(newest.get(5).checkpoint()).contains("kept");
    b.close();
    Shards.delete(client, "g");

    assertNothingIsLeft();
  }

  @Test
  @Tag("slow")
  void aGroupThatDoesNotFitIsRefusedAndLeavesNothing() {
    PalisadeClient standard = cluster.client();

    assertThatThrownBy(() -> Shards.join(standard, "g".repeat(200), ShardOptions.of(8_000), noting))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("8000 shards", "of 4,194,304", "unprotected()");

    assertNothingIsLeft();
  }

  @Test
  @Tag("long")
  void aClientThatClosesStopsItsHandlersFirst() {
    PalisadeClient own = cluster.newClient(settings -> settings);
    ShardGroup a = keep(Shards.join(own, "g", TWELVE, noting));
    eventually().until(() -> takes.get() == 12);

    own.close();

    eventually().until(() -> a.owned().isEmpty());
    assertThat(newest.values()).allMatch(Shard::isRevoked);
    assertThat(client.range(KeyRange.prefix("shards/g/owners/")).kvs()).isEmpty();
  }

  private void assertNothingIsLeft() {
    assertThat(client.range(KeyRange.prefix("shards/")).kvs()).isEmpty();
    assertThat(client.fences().list().protections()).isEmpty();
    assertThat(client.fences().list().fences()).allMatch(fence -> fence.released());
  }

  private List<FenceToken> tokensOf(ShardGroup member) {
    return member.owned().stream()
        .map(id -> client.fences().state("shards/g/" + id).state().orElseThrow())
        .map(state -> new FenceToken(state.fence(), state.currentToken()))
        .toList();
  }

  private ShardGroup join(ShardOptions options) {
    return keep(Shards.join(client, "g", options, noting));
  }

  private ShardGroup keep(ShardGroup member) {
    members.add(member);
    return member;
  }

  private static void awaitShares(int each, ShardGroup... all) {
    eventually()
        .untilAsserted(
            () -> assertThat(all).allSatisfy(one -> assertThat(one.owned()).hasSize(each)));
  }
}
