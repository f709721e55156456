package dev.palisade.kv.etcd.kv;

import static dev.palisade.kv.etcd.EtcdRequests.below;
import static dev.palisade.kv.etcd.EtcdRequests.bytes;
import static dev.palisade.kv.etcd.EtcdRequests.delete;
import static dev.palisade.kv.etcd.EtcdRequests.errorOf;
import static dev.palisade.kv.etcd.EtcdRequests.get;
import static dev.palisade.kv.etcd.EtcdRequests.keysOf;
import static dev.palisade.kv.etcd.EtcdRequests.op;
import static dev.palisade.kv.etcd.EtcdRequests.put;
import static dev.palisade.kv.etcd.EtcdRequests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeRequest.SortOrder;
import dev.palisade.proto.etcd.RangeRequest.SortTarget;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class EtcdKvTest {
  private static final String COMPACTED =
      "OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted";
  private static final String FUTURE =
      "OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision";
  private static final String DUPLICATE = invalid("duplicate key given in txn request");

  private final OneEtcdNode node = new OneEtcdNode();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());

  @Test
  void aReadOfThePastHasTheNewestRevisionInItsHeader() {
    long first = write("past", "1");
    PutResponse second = kv.put(put("past", "2").setPrevKv(true).build());

    RangeResponse old = kv.range(get("past").setRevision(first).build());

    assertThat(old.getKvsList()).containsExactly(second.getPrevKv());
    assertThat(old.getHeader()).isEqualTo(second.getHeader());
    assertThat(kv.range(get("past").setRevision(-5).build()).getKvs(0).getVersion()).isEqualTo(2);
    assertThat(errorOf(() -> kv.range(get("past").setRevision(first + 2).build())))
        .isEqualTo(FUTURE);
  }

  @Test
  void theCountIgnoresLimitAndFiltersAndMoreDoesNot() {
    write("count/a", "");
    long second = write("count/b", "");
    write("count/c", "");

    RangeResponse page = kv.range(below("count").setLimit(2).build());
    RangeResponse filtered = kv.range(below("count").setLimit(2).setMinModRevision(second).build());
    RangeResponse none = kv.range(below("count").setMaxModRevision(-1).setLimit(-1).build());
    RangeResponse one = kv.range(get("count/a").setMinCreateRevision(second).build());

    assertThat(shown(page)).isEqualTo("[count/a, count/b] of 3, more");
    assertThat(shown(filtered)).isEqualTo("[count/b, count/c] of 3");
    assertThat(shown(none)).isEqualTo("[] of 3");
    assertThat(shown(one)).isEqualTo("[] of 1");
  }

  @Test
  void aTargetWithoutAnOrderSortsOnlyOneKeyMoreThanTheLimit() {
    write("sort/a", "3");
    write("sort/b", "2");
    write("sort/c", "1");
    RangeRequest.Builder least =
        below("sort").setSortTarget(SortTarget.VALUE).setLimit(1).setKeysOnly(true);

    RangeResponse withoutOrder = kv.range(least.build());
    RangeResponse ascending = kv.range(least.setSortOrder(SortOrder.ASCEND).build());

    assertThat(shown(withoutOrder)).isEqualTo("[sort/b] of 3, more");
    assertThat(withoutOrder.getKvs(0).getValue()).isEmpty();
    assertThat(shown(ascending)).isEqualTo("[sort/c] of 3, more");
  }

  @Test
  void answersWithinATransactionHaveTheRevisionSoFar() {
    long before = write("inner/a", "");

    TxnResponse answer =
        kv.txn(
            txn(op(get("inner/a")), op(txn(op(put("inner/b", "")))), op(below("inner"))).build());

    assertThat(answer.getResponses(0).getResponseRange().getHeader())
        .isEqualTo(ResponseHeader.newBuilder().setRevision(before).build());
    assertThat(answer.getResponses(1).getResponseTxn().getHeader().getRevision()).isZero();
    RangeResponse last = answer.getResponses(2).getResponseRange();
    assertThat(shown(last)).isEqualTo("[inner/a, inner/b] of 2");
    assertThat(last.getHeader().getRevision()).isEqualTo(before + 1);
    assertThat(answer.getHeader().getRevision()).isEqualTo(before + 1);
  }

  @Test
  void aNestedTransactionHasTheOperationsThatItsParentLeaves() {
    RequestOp nested = op(txn().addAllFailure(Collections.nCopies(100, op(get("many")))));
    TxnRequest.Builder outer = txn(nested).addAllFailure(Collections.nCopies(28, op(get("many"))));

    assertThat(kv.txn(outer.build()).getSucceeded()).isTrue();
    assertThat(refusalOf(outer.addFailure(op(get("many")))))
        .isEqualTo(invalid("too many operations in txn request"));
  }

  @Test
  void aTransactionMayNotWriteAKeyTwice() {
    RequestOp write = op(put("twice/m", ""));
    RequestOp all = op(delete("twice/a").setRangeEnd(bytes("twice/z")));
    RequestOp some = op(delete("twice/c").setRangeEnd(bytes("twice/d")));

    assertThat(refusalOf(txn(write, write))).isEqualTo(DUPLICATE);
    assertThat(refusalOf(txn().addFailure(write).addFailure(all))).isEqualTo(DUPLICATE);
    assertThat(refusalOf(txn(all, some, op(txn(write))))).isEqualTo(DUPLICATE);
    assertThat(refusalOf(txn(write, op(txn(some, all))))).isEqualTo(DUPLICATE);
    assertThat(kv.txn(txn(op(txn(write).addFailure(write)), some, some).build()).getSucceeded())
        .isTrue();
  }

  @Test
  void malformedRequestsGetTheTextsOfEtcd() {
    assertThat(errorOf(() -> kv.range(get("").setRangeEnd(bytes("z")).build())))
        .isEqualTo(invalid("key is not provided"));
    assertThat(errorOf(() -> kv.range(get("a").setSortOrderValue(9).build())))
        .isEqualTo(invalid("invalid sort option"));
    assertThat(errorOf(() -> kv.put(put("a", "v").setIgnoreValue(true).build())))
        .isEqualTo(invalid("value is provided"));
    assertThat(errorOf(() -> kv.put(put("a", "").setIgnoreLease(true).setLease(4).build())))
        .isEqualTo(invalid("lease is provided"));
    assertThat(refusalOf(txn(RequestOp.getDefaultInstance()))).isEqualTo(invalid("key not found"));
  }

  @Test
  void aMissingLeaseComesBeforeAMissingKeyOnlyOutsideATransaction() {
    PutRequest.Builder both = put("absent", "").setIgnoreValue(true).setLease(777_777);

    assertThat(errorOf(() -> kv.put(both.build())))
        .isEqualTo("NOT_FOUND etcdserver: requested lease not found");
    assertThat(refusalOf(txn(op(both)))).isEqualTo(invalid("key not found"));
  }

  @Test
  void aValueMayExceedOneMebibyte() {
    String value = "v".repeat(1_500_000);
    write("large", value);

    assertThat(kv.range(get("large").build()).getKvs(0).getValue().size()).isEqualTo(1_500_000);
    assertThat(kv.put(put("large", "").setPrevKv(true).build()).getPrevKv().getValue().size())
        .isEqualTo(1_500_000);
    assertThat(errorOf(() -> write("large", value + "v".repeat(80_000))))
        .startsWith("INVALID_ARGUMENT palisade: value of 1580000 bytes");
  }

  @Test
  void theCompactedRevisionCanBeReadButNotCompactedAgain() {
    write("compact", "1");
    long at = write("compact", "2");
    long newest = write("compact", "3");

    assertThat(errorOf(() -> compact(newest + 1))).isEqualTo(FUTURE);
    compact(at);

    assertThat(kv.range(get("compact").setRevision(at).build()).getKvs(0).getVersion())
        .isEqualTo(2);
    assertThat(errorOf(() -> kv.range(get("compact").setRevision(at - 1).build())))
        .isEqualTo(COMPACTED);
    assertThat(errorOf(() -> compact(at))).isEqualTo(COMPACTED);
    assertThat(refusalOf(txn(op(get("compact").setRevision(-1))))).isEqualTo(COMPACTED);
  }

  @Test
  void aPhysicalCompactionWaitsUntilTheVersionsAreDropped() {
    long revision = 0;
    for (int i = 0; i < 100; i++) {
      revision = write("k".repeat(4_000), "v");
    }
    var compaction =
        KVGrpc.newFutureStub(node.channel())
            .compact(
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());

    node.letSync(false);
    node.pass(50_000);
    assertThat(compaction.isDone()).isFalse();
    node.letSync(true);

    assertThat(node.resultOf(compaction).getHeader().getRevision()).isEqualTo(revision);
  }

  private void compact(long revision) {
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
  }

  private long write(String key, String value) {
    return kv.put(put(key, value).build()).getHeader().getRevision();
  }

  private String refusalOf(TxnRequest.Builder txn) {
    return errorOf(() -> kv.txn(txn.build()));
  }

  private static String invalid(String text) {
    return "INVALID_ARGUMENT etcdserver: " + text;
  }

  private static String shown(RangeResponse answer) {
    return keysOf(answer) + " of " + answer.getCount() + (answer.getMore() ? ", more" : "");
  }
}
