package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static dev.palisade.compatibility.upgrade.MixedCluster.TODAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Lease;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.StateHash;
import dev.palisade.client.WriteOptions;
import dev.palisade.raft.FeatureLevel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A cluster of an older release stops, is upgraded, and starts with all that it had. */
@Tag("slow")
@Timeout(3_600) // The first run builds the release.
class StoppedUpgradeIT {
  private static final String OLDER = "dev.palisade.compatibility.upgrade.Release#older";
  private static final int KEYS = 200;

  @ParameterizedTest(name = "{0}")
  @MethodSource(OLDER)
  void aClusterThatWasKilledUnevenlyStartsWhole(Release release) throws Exception {
    Path earlier = release.home();
    try (MixedCluster cluster = new MixedCluster(3)) {
      cluster.startAll(earlier);
      String login = enforceRoles(cluster);
      try (PalisadeClient client = cluster.client().token(login).build()) {
        int leader = leaderOf(cluster, client);
        int lagging = leader % 3 + 1;
        cluster.kill(lagging);
        Stored stored = Stored.write(client);
        leader = leaderOf(cluster, client, lagging);
        killWithUncommittedTail(cluster, client, leader, 6 - leader - lagging);

        cluster.start(lagging, TODAY);
        cluster.start(leader, TODAY);
        stored.check(client);
        assertThat(client.status(cluster.endpoint(leader)).featureLevel())
            .as("the level of a majority")
            .isGreaterThanOrEqualTo(FeatureLevel.BASELINE);

        cluster.start(6 - leader - lagging, TODAY);
        assertEqualAtTheNewestLevel(cluster, client);
        stored.check(client);
        assertThat(client.fences().grant("job", "next").token())
            .isGreaterThan(stored.live().token());
        try (PalisadeClient second = cluster.client().token(stored.user()).build()) {
          assertThat(second.roles().whoAmI().name()).isEqualTo("second");
        }
      }
      try (PalisadeClient stranger = cluster.client().build()) {
        assertThatThrownBy(() -> stranger.get("key/0")).isInstanceOf(AccessDeniedException.class);
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource(OLDER)
  void anOlderPeerIsRefusedWithTheSteps(Release release) throws Exception {
    Path earlier = release.home();
    try (MixedCluster cluster = new MixedCluster(3);
        PalisadeClient client = cluster.client().build()) {
      cluster.startAll(earlier);
      client.put("before", "yes");
      cluster.stop(1);
      cluster.start(1, TODAY);

      eventually("the log gives the steps")
          .until(
              () -> Files.readString(cluster.processes().logFile(1)),
              log -> log.contains("too old") && log.contains(FeatureLevel.UPGRADE_STEPS));
      client.put("beside", "yes");
      assertThat(
              eventually("its status").until(() -> client.status(cluster.endpoint(1)), _ -> true))
          .as("the leader that it knows")
          .returns(0, NodeStatus::leader);

      cluster.processes().stopAll();
      cluster.startAll(TODAY);
      assertEqualAtTheNewestLevel(cluster, client);
      assertThat(client.get("before").text()).contains("yes");
      assertThat(client.get("beside").text()).contains("yes");
    }
  }

  /** Returns the token of an administrator. */
  private static String enforceRoles(MixedCluster cluster) {
    try (PalisadeClient anyone = cluster.client().build()) {
      anyone.roles().putPrincipal("root", List.of("root"));
      String token = anyone.roles().addToken("root");
      try (PalisadeClient root = cluster.client().token(token).build()) {
        root.roles().enforce(true);
      }
      return token;
    }
  }

  private static int leaderOf(MixedCluster cluster, PalisadeClient client) {
    return leaderOf(cluster, client, 1);
  }

  private static int leaderOf(MixedCluster cluster, PalisadeClient client, int notAsked) {
    String asked = cluster.endpoint(notAsked % 3 + 1);
    return eventually("a leader").until(() -> client.status(asked).leader(), node -> node != 0);
  }

  private static void killWithUncommittedTail(
      MixedCluster cluster, PalisadeClient client, int leader, int follower) throws Exception {
    cluster.processes().pause(follower);
    var unused = client.putAsync(Bytes.of("tail"), Bytes.of("in doubt"), WriteOptions.none());
    eventually("an entry that only the leader has")
        .until(
            () -> client.status(cluster.endpoint(leader)),
            now -> now.lastIndex() > now.commitIndex());
    cluster.processes().killAll();
  }

  private static void assertEqualAtTheNewestLevel(MixedCluster cluster, PalisadeClient client) {
    eventually("the newest level")
        .until(
            () ->
                cluster.endpoints().stream()
                    .map(client::status)
                    .map(NodeStatus::featureLevel)
                    .toList(),
            levels -> levels.stream().allMatch(level -> level == FeatureLevel.newest()));
    List<StateHash> hashes =
        eventually("all nodes have applied the same entries")
            .until(
                () -> cluster.endpoints().stream().map(client.nodes()::stateHash).toList(),
                all -> all.stream().map(StateHash::appliedIndex).distinct().count() == 1);
    assertThat(hashes).containsOnly(hashes.getFirst());
  }

  private static ConditionFactory eventually(String what) {
    return await(what).atMost(PATIENCE).ignoreExceptionsInstanceOf(PalisadeException.class);
  }

  /** What the lagging follower has missed. */
  private record Stored(FenceToken stale, FenceToken live, long lease, String user) {
    static Stored write(PalisadeClient client) {
      for (int key = 0; key < KEYS; key++) {
        client.put("key/" + key, "value " + key);
      }
      FenceToken stale = client.fences().grant("job", "first");
      FenceToken live = client.fences().grant("job", "second");
      client.fences().protect("report/", "job");
      Lease lease = client.leases().grant(Duration.ofHours(1));
      client.put("alive", "yes", WriteOptions.none().attachedTo(lease));
      client.roles().putPrincipal("second", List.of("root"));
      return new Stored(stale, live, lease.id(), client.roles().addToken("second"));
    }

    void check(PalisadeClient client) {
      for (int key = 0; key < KEYS; key++) {
        assertThat(client.get("key/" + key).text()).contains("value " + key);
      }
      client.put("report/a", "1", WriteOptions.fencedBy(live));
      assertThatThrownBy(() -> client.put("report/a", "2", WriteOptions.fencedBy(stale)))
          .isInstanceOf(FencedException.class);
      assertThat(client.get("alive").kv().map(KeyValue::lease)).contains(lease);
      assertThat(client.leases().renew(lease)).as("the lease lives").isTrue();
    }
  }
}
