package dev.palisade.kv.etcd.lock;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.etcd.EtcdAnswers;
import dev.palisade.kv.etcd.EtcdRequests;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.proto.etcd.CampaignRequest;
import dev.palisade.proto.etcd.CampaignResponse;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.LeaderKey;
import dev.palisade.proto.etcd.LeaderRequest;
import dev.palisade.proto.etcd.LeaderResponse;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.LockResponse;
import dev.palisade.proto.etcd.ProclaimRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.ResignRequest;
import dev.palisade.proto.etcd.UnlockRequest;
import dev.palisade.proto.kv.Operation;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** The services Lock and Election. */
class EtcdLocksTest {
  private final OneEtcdNode node = new OneEtcdNode();

  private Channel channel = node.channel();

  @Test
  void aLockGoesToTheOldestKeyWhoeverPutIt() {
    put("turn/own");
    var second = lock("turn", grant(0x1f));
    assertQueue("turn", "turn/own", "turn/1f");
    var third = lock("turn", grant(-0x1a));
    assertQueue("turn", "turn/own", "turn/1f", "turn/-1a");

    long released = unlock("turn/own");
    LockResponse held = second.next();
    assertThat(held.getKey().toStringUtf8()).isEqualTo("turn/1f");
    assertThat(held.getHeader().getRevision()).isEqualTo(released);
    assertThat(lock("turn", 0x1f).next()).as("its holder asks again").isEqualTo(held);

    long revoked = revoke(0x1f);
    assertThat(third.next().getHeader().getRevision()).isEqualTo(revoked);
  }

  @Test
  void aCallWaitsForTheNativeLockAndKeepsItsTurn() {
    acquireNatively("both", grant(0x71));
    var locking = lock("both", grant(0x72));
    node.pass(5_000);
    acquireNatively("both", grant(0x73));
    var campaigning = campaign("both", grant(0x74), "d");
    node.pass(1_000);
    assertThat(keysOf("both")).isEmpty();

    revoke(0x71);
    assertThat(locking.next().getKey().toStringUtf8()).isEqualTo("both/72");
    unlock("both/72");
    node.pass(1_000);
    assertThat(keysOf("both")).isEmpty();
    revoke(0x73);

    assertThat(campaigning.next().getLeader().getLease()).isEqualTo(0x74);
  }

  @Test
  void anEntryOfARegistryIsToldWhichNativeLockIsInItsWay() {
    acquireNatively("services/api", grant(0x81));
    PutRequest entry =
        PutRequest.newBuilder()
            .setKey(copyFromUtf8("services/api/82"))
            .setLease(grant(0x82))
            .build();

    assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).put(entry))
        .hasMessageStartingWith(
            "FAILED_PRECONDITION: palisade: fenced: the native lock 'services/api' ")
        .hasMessageContaining("registry");
  }

  private void acquireNatively(String name, long lease) {
    Operation.Builder acquire = Operation.newBuilder();
    acquire.getAcquireBuilder().setLock(name).setLease(lease);
    assertThat(node.run(acquire).hasAcquire()).isTrue();
  }

  @Test
  void aWaiterThatGoesLeavesTheQueueAndTheNextOneStillWaitsForTheHolder() {
    lock("gone", grant(0x21)).next();
    var leaving = lock("gone", grant(0x22));
    assertQueue("gone", "gone/21", "gone/22");
    var staying = lock("gone", grant(0x23));
    assertQueue("gone", "gone/21", "gone/22", "gone/23");

    leaving.close();
    assertQueue("gone", "gone/21", "gone/23");
    long released = unlock("gone/21");

    assertThat(staying.next().getHeader().getRevision()).isEqualTo(released);
  }

  @Test
  void aWaiterWhoseTokenHasEndedStillLeavesTheQueue() {
    lock("stale", grant(0x51)).next();
    grant(0x52);
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("palisade-fence", Metadata.ASCII_STRING_MARSHALLER),
        "shard=" + put("palisade/fences/shard"));
    channel =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    var leaving = campaign("stale", 0x52, "b");
    channel = node.channel();
    assertQueue("stale", "stale/51", "stale/52");
    put("palisade/fences/shard");

    leaving.close();

    assertQueue("stale", "stale/51");
  }

  @Test
  void aCallGoesOnWaitingWhenALaterOneWithItsLeaseGivesUp() {
    lock("twice", grant(0x61)).next();
    var staying = lock("twice", grant(0x62));
    assertQueue("twice", "twice/61", "twice/62");
    long created = keysOf("twice").getLast().getCreateRevision();
    var leaving = lock("twice", 0x62);
    awaitLastKey("twice", key -> key.getVersion() == 2);

    leaving.close();

    awaitLastKey("twice", key -> key.getCreateRevision() > created);
    unlock("twice/61");
    assertThat(staying.next().getKey().toStringUtf8()).isEqualTo("twice/62");
  }

  /** A node that hung sees both unlocks at once: the first holder's, and that of its own client. */
  @Test
  void aCallDoesNotTakeTheLockAgainThatItsRepetitionHasUnlocked() {
    lock("over", grant(0x161)).next();
    var first = lock("over", grant(0x162));
    assertQueue("over", "over/161", "over/162");
    lock("over", 0x162);
    awaitLastKey("over", key -> key.getVersion() == 2);

    KVGrpc.newBlockingStub(channel)
        .deleteRange(EtcdRequests.delete("over/").setRangeEnd(copyFromUtf8("over0")).build());

    assertThat(show(first.end())).startsWith("UNAVAILABLE").endsWith("repeat the call");
    assertThat(keysOf("over")).isEmpty();
  }

  @Test
  void aCallerWhoseLeaseHasEndedNeverGetsTheLock() {
    lock("ended", grant(0x31)).next();
    var waiting = lock("ended", grant(0x32));
    assertQueue("ended", "ended/31", "ended/32");

    revoke(0x32);

    assertThat(show(waiting.end())).isEqualTo("UNKNOWN mutex: session is expired");
    assertThat(show(lock("ended", 0x32).end()))
        .isEqualTo("UNKNOWN etcdserver: requested lease not found");
  }

  @Test
  void aCallerWithoutALeaseGetsOne() {
    String key = lock("free", 0).next().getKey().toStringUtf8();

    assertThat(keysOf("free"))
        .singleElement()
        .matches(pair -> pair.getLease() != 0)
        .matches(pair -> key.equals("free/" + Long.toHexString(pair.getLease())));
  }

  @Test
  void anObserverSeesEachValueOfEachLeader() {
    ElectionGrpc.ElectionBlockingStub election = ElectionGrpc.newBlockingStub(channel);
    LeaderRequest name = LeaderRequest.newBuilder().setName(copyFromUtf8("chief")).build();
    assertThatThrownBy(() -> election.leader(name)).hasMessage("UNKNOWN: election: no leader");
    try (EtcdAnswers<LeaderRequest, LeaderResponse> seen = node.answers()) {
      ElectionGrpc.newStub(channel).observe(name, seen);

      LeaderKey first = campaign("chief", grant(0x41), "a").next().getLeader();
      assertThat(seen.next().getKv().getCreateRevision()).isEqualTo(first.getRev());
      var second = campaign("chief", grant(0x42), "b");
      assertQueue("chief", "chief/41", "chief/42");
      election.proclaim(proclaim(first, "a2"));
      assertThat(valueOf(seen.next())).isEqualTo("a2");
      assertThat(campaign("chief", 0x41, "a3").next().getLeader()).isEqualTo(first);
      assertThat(valueOf(seen.next())).isEqualTo("a3");

      election.resign(ResignRequest.newBuilder().setLeader(first).build());

      assertThat(second.next().getLeader().getKey().toStringUtf8()).isEqualTo("chief/42");
      assertThat(valueOf(seen.next())).isEqualTo("b");
      assertThat(valueOf(election.leader(name))).isEqualTo("b");
      assertThatThrownBy(() -> election.proclaim(proclaim(first, "late")))
          .hasMessage("UNKNOWN: election: not leader");
    }
  }

  @Test
  void aRequestWithoutItsKeyIsRefused() {
    ElectionGrpc.ElectionBlockingStub election = ElectionGrpc.newBlockingStub(channel);

    assertThatThrownBy(() -> unlock("")).hasMessage("UNKNOWN: etcdserver: key is not provided");
    assertThatThrownBy(() -> election.resign(ResignRequest.getDefaultInstance()))
        .hasMessage("UNKNOWN: \"leader\" field must be provided");
    assertThatThrownBy(() -> election.proclaim(proclaim(LeaderKey.getDefaultInstance(), "")))
        .hasMessage("UNKNOWN: etcdserver: key is not provided");
  }

  private EtcdAnswers<LockRequest, LockResponse> lock(String name, long lease) {
    EtcdAnswers<LockRequest, LockResponse> answers = node.answers();
    LockGrpc.newStub(channel)
        .lock(
            LockRequest.newBuilder().setName(copyFromUtf8(name)).setLease(lease).build(), answers);
    return answers;
  }

  private long unlock(String key) {
    return LockGrpc.newBlockingStub(channel)
        .unlock(UnlockRequest.newBuilder().setKey(copyFromUtf8(key)).build())
        .getHeader()
        .getRevision();
  }

  private EtcdAnswers<CampaignRequest, CampaignResponse> campaign(
      String name, long lease, String value) {
    EtcdAnswers<CampaignRequest, CampaignResponse> answers = node.answers();
    CampaignRequest.Builder request =
        CampaignRequest.newBuilder().setName(copyFromUtf8(name)).setLease(lease);
    ElectionGrpc.newStub(channel).campaign(request.setValue(copyFromUtf8(value)).build(), answers);
    return answers;
  }

  private static ProclaimRequest proclaim(LeaderKey leader, String value) {
    return ProclaimRequest.newBuilder().setLeader(leader).setValue(copyFromUtf8(value)).build();
  }

  private long grant(long id) {
    return LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build())
        .getID();
  }

  private long revoke(long id) {
    return LeaseGrpc.newBlockingStub(channel)
        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build())
        .getHeader()
        .getRevision();
  }

  private long put(String key) {
    return KVGrpc.newBlockingStub(channel)
        .put(PutRequest.newBuilder().setKey(copyFromUtf8(key)).build())
        .getHeader()
        .getRevision();
  }

  private List<KeyValue> keysOf(String name) {
    RangeRequest.Builder range =
        RangeRequest.newBuilder()
            .setKey(copyFromUtf8(name + "/"))
            .setRangeEnd(copyFromUtf8(name + "0"))
            .setSortTarget(RangeRequest.SortTarget.CREATE);
    return KVGrpc.newBlockingStub(channel).range(range.build()).getKvsList();
  }

  private void awaitLastKey(String name, Predicate<KeyValue> condition) {
    node.await(() -> condition.test(keysOf(name).getLast()));
  }

  private void assertQueue(String name, String... keys) {
    assertThat(keysOf(name)).extracting(pair -> pair.getKey().toStringUtf8()).containsExactly(keys);
  }

  private static String valueOf(LeaderResponse answer) {
    return answer.getKv().getValue().toStringUtf8();
  }

  private static String show(Status status) {
    return status.getCode() + " " + status.getDescription();
  }
}
