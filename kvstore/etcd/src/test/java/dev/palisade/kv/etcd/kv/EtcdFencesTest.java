package dev.palisade.kv.etcd.kv;

import static dev.palisade.kv.etcd.EtcdRequests.below;
import static dev.palisade.kv.etcd.EtcdRequests.bytes;
import static dev.palisade.kv.etcd.EtcdRequests.delete;
import static dev.palisade.kv.etcd.EtcdRequests.errorOf;
import static dev.palisade.kv.etcd.EtcdRequests.get;
import static dev.palisade.kv.etcd.EtcdRequests.modifiedAt;
import static dev.palisade.kv.etcd.EtcdRequests.op;
import static dev.palisade.kv.etcd.EtcdRequests.put;
import static dev.palisade.kv.etcd.EtcdRequests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.etcd.EtcdRequests;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProtectRequest;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EtcdFencesTest {
  private final OneEtcdNode node = new OneEtcdNode();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());
  private final LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(node.channel());

  @Test
  void aReplacedHolderCannotWriteWithOrWithoutItsToken() {
    long old = take("report", "worker-1");
    protect("report/", "report");
    assertThat(kv.txn(holding("report", old, op(put("report/a", "1"))).build()).getSucceeded())
        .isTrue();

    long next = take("report", "worker-2");
    TxnResponse late =
        kv.txn(
            holding("report", old, op(put("report/a", "late")))
                .addFailure(op(get("report/a")))
                .addFailure(op(get(keyOf("report"))))
                .build());

    assertThat(late.getSucceeded()).isFalse();
    assertThat(late.getResponses(0).getResponseRange().getKvs(0).getValue()).isEqualTo(bytes("1"));
    assertThat(late.getResponses(1).getResponseRange().getKvsList())
        .containsExactly(shown("report", "worker-2", next));
    assertThat(errorOf(() -> kv.put(put("report/a", "late").build())))
        .startsWith("FAILED_PRECONDITION palisade: unguarded: key 'report/a'")
        .contains(
            "compares mod(\"palisade/fences/report\") = \"TOKEN\", with the revision that your own put")
        .endsWith("stop this work");
  }

  @Test
  void aHeaderCarriesTheTokenOfAPlainPut() {
    long token = take("header", "a");
    protect("header/", "header");

    carrying("header=" + token).put(put("header/a", "1").build());
    carrying("header:" + token).put(put("header/a", "1").build());
    take("header", "b");

    assertThat(errorOf(() -> carrying("header=" + token).put(put("header/a", "2").build())))
        .startsWith("FAILED_PRECONDITION palisade: fenced: token " + token)
        .contains("held by 'b'");
    assertThat(errorOf(() -> carrying("header").put(put("header/a", "2").build())))
        .startsWith("INVALID_ARGUMENT palisade: invalid header palisade-fence 'header'");
    assertThat(kv.range(get("header/a").build()).getKvs(0).getValue()).isEqualTo(bytes("1"));
  }

  @Test
  void createIfAbsentTakesOnlyAFreeFence() {
    TxnResponse first = takeIfFree("free", "a");
    TxnResponse second = takeIfFree("free", "b");

    assertThat(first.getSucceeded()).isTrue();
    assertThat(second.getSucceeded()).isFalse();
    assertThat(second.getResponses(0).getResponseRange().getKvsList())
        .containsExactly(shown("free", "a", first.getHeader().getRevision()));
  }

  @Test
  void aTokenWithALeaseExcludesOthersAndEndsWithIt() {
    long lease = grantLease();
    long token =
        kv.put(put(keyOf("leased"), "a").setLease(lease).build()).getHeader().getRevision();
    assertThat(look("leased")).containsExactly(shown("leased", "a", token));
    assertThat(errorOf(() -> kv.put(put(keyOf("leased"), "b").setLease(grantLease()).build())))
        .startsWith("FAILED_PRECONDITION palisade: fenced: fence 'leased' is held");
    assertThat(errorOf(() -> take("leased", "without a lease")))
        .startsWith("FAILED_PRECONDITION palisade: fenced: fence 'leased' is held");

    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());

    assertThat(look("leased")).isEmpty();
    assertThat(kv.txn(holding("leased", token).build()).getSucceeded()).isFalse();
  }

  @Test
  void aDeletionReleasesAfterTheWritesOfItsTransaction() {
    long token = take("done", "a");
    protect("done/", "done");
    TxnRequest finish =
        holding("done", token, op(delete(keyOf("done"))), op(put("done/a", "1"))).build();

    TxnResponse answer = kv.txn(finish);

    assertThat(answer.getResponses(0).getResponseDeleteRange().getDeleted()).isEqualTo(1);
    assertThat(answer.getResponses(1).hasResponsePut()).isTrue();
    assertThat(look("done")).isEmpty();
    assertThat(kv.range(get("done/a").build()).getCount()).isEqualTo(1);
    assertThat(kv.txn(finish).getSucceeded()).isFalse();
  }

  @Test
  void aTokenWhoseParentHasEndedIsNotShown() {
    Guard parent = Guard.newBuilder().setFence("parent").setToken(take("parent", "a")).build();
    node.run(
        Operation.newBuilder()
            .setGrant(GrantRequest.newBuilder().setFence("child").setParent(parent)));
    assertThat(look("child")).hasSize(1);

    take("parent", "b");

    assertThat(look("child")).isEmpty();
  }

  @Test
  void aWriteWithItsReleaseSucceedsOnceHoweverManyOverlap() {
    KVGrpc.KVFutureStub async = KVGrpc.newFutureStub(node.channel());
    long token = take("once", "a");
    TxnRequest finish =
        holding("once", token, op(put("once/a", "1")), op(txn(op(delete(keyOf("once")))))).build();
    List<Future<TxnResponse>> answers = new ArrayList<>();

    node.together(() -> Stream.generate(() -> async.txn(finish)).limit(20).forEach(answers::add));

    assertThat(answers).filteredOn(answer -> node.resultOf(answer).getSucceeded()).hasSize(1);
    assertThat(kv.range(get("once/a").build()).getKvs(0).getVersion()).isOne();
  }

  @Test
  void aStaleHeaderChangesNothingButGetsANewToken() {
    String stale = "gone=1,stale=" + take("stale", "a");
    long newest = take("stale", "b");
    long lease = grantLease();
    kv.put(put("stale/a", "by b").setLease(lease).build());
    var staleLeases = LeaseGrpc.newBlockingStub(carrying(stale).getChannel());
    List<Runnable> changes =
        List.of(
            () -> staleLeases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()),
            () -> carrying(stale).put(put(keyOf("other"), "a").build()),
            () ->
                carrying(stale)
                    .txn(txn(op(put(keyOf("stale"), "a")), op(put("stale/a", "by a"))).build()),
            () -> carrying(stale).txn(holding("stale", newest, op(delete(keyOf("stale")))).build()),
            () ->
                carrying(stale)
                    .compact(CompactionRequest.newBuilder().setRevision(newest).build()));

    assertThat(changes.stream().map(EtcdRequests::errorOf))
        .allMatch(error -> error.startsWith("FAILED_PRECONDITION palisade: fenced"));
    assertThat(kv.range(get("stale/a").build()).getKvs(0).getValue()).isEqualTo(bytes("by b"));
    assertThat(look("other")).isEmpty();
    assertThat(carrying(stale).range(get(keyOf("stale")).build()).getKvsList())
        .containsExactly(shown("stale", "b", newest));
    assertThat(carrying(stale).put(put(keyOf("stale"), "a").build()).getHeader().getRevision())
        .isGreaterThan(newest);
  }

  @Test
  void otherUsesOfSuchAKeyAreRefused() {
    String key = keyOf("misused");
    long token = take("misused", "a");
    Compare.Builder later = modifiedAt(key, 1).setResult(Compare.CompareResult.GREATER);
    List<Runnable> misuses =
        List.of(
            () -> kv.deleteRange(delete(key).build()),
            () -> kv.range(below("palisade/fences").build()),
            () -> kv.range(get(key).setRevision(token).build()),
            () -> kv.put(put(keyOf(""), "a").build()),
            () -> kv.put(put(key, "").setIgnoreValue(true).build()),
            () -> kv.txn(txn(op(delete(key))).build()),
            () -> kv.txn(txn().addCompare(later).build()),
            () -> kv.txn(holding("misused", 0, op(delete(key))).build()),
            () -> kv.txn(holding("misused", token).addFailure(op(delete(key))).build()));

    assertThat(misuses.stream().map(EtcdRequests::errorOf))
        .allMatch(error -> error.matches("INVALID_ARGUMENT .* stands for a fence: .*"));
    assertThat(look("misused")).containsExactly(shown("misused", "a", token));
  }

  private static String keyOf(String fence) {
    return "palisade/fences/" + fence;
  }

  private long take(String fence, String holder) {
    return kv.put(put(keyOf(fence), holder).build()).getHeader().getRevision();
  }

  private TxnResponse takeIfFree(String fence, String holder) {
    return kv.txn(
        holding(fence, 0, op(put(keyOf(fence), holder))).addFailure(op(get(keyOf(fence)))).build());
  }

  private static TxnRequest.Builder holding(String fence, long token, RequestOp... success) {
    return txn(success).addCompare(modifiedAt(keyOf(fence), token));
  }

  private List<KeyValue> look(String fence) {
    return kv.range(get(keyOf(fence)).build()).getKvsList();
  }

  private static KeyValue shown(String fence, String holder, long token) {
    return KeyValue.newBuilder()
        .setKey(bytes(keyOf(fence)))
        .setValue(bytes(holder))
        .setCreateRevision(token)
        .setModRevision(token)
        .setVersion(1)
        .build();
  }

  private long grantLease() {
    return leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
  }

  private void protect(String prefix, String fence) {
    node.run(
        Operation.newBuilder()
            .setProtect(ProtectRequest.newBuilder().setPrefix(bytes(prefix)).setFence(fence)));
  }

  private KVGrpc.KVBlockingStub carrying(String tokens) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("palisade-fence", Metadata.ASCII_STRING_MARSHALLER), tokens);
    return kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
