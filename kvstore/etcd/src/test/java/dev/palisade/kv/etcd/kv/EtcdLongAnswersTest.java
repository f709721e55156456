package dev.palisade.kv.etcd.kv;

import static dev.palisade.kv.etcd.EtcdRequests.below;
import static dev.palisade.kv.etcd.EtcdRequests.bytes;
import static dev.palisade.kv.etcd.EtcdRequests.delete;
import static dev.palisade.kv.etcd.EtcdRequests.get;
import static dev.palisade.kv.etcd.EtcdRequests.op;
import static dev.palisade.kv.etcd.EtcdRequests.put;
import static dev.palisade.kv.etcd.EtcdRequests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Answers that leave in pieces. */
class EtcdLongAnswersTest {
  private final OneEtcdNode node = new OneEtcdNode();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());

  private final SplittableRandom random = new SplittableRandom(1);

  /** A twin with small pieces runs each transaction with one more get, which makes it long. */
  @Test
  void everyOperationAnswersInPiecesWhatItAnswersAtOnce() {
    OneEtcdNode small =
        new OneEtcdNode(ClientLimits.STANDARD.with(new ClientLimits.LongAnswers(64, 4 << 10)));
    var twin = KVGrpc.newBlockingStub(small.channel());
    long first = twin.put(put("ballast", "b".repeat(70_000)).build()).getHeader().getRevision();
    kv.put(put("ballast", "").build());
    long newest = first;
    for (int i = 0; i < 60; i++) {
      TxnRequest request = anyTxn(random.nextLong(first, newest + 1), i % 3 != 2, 0).build();
      int at = random.nextInt(request.getSuccessCount() + 1);

      TxnResponse atOnce = kv.txn(request);
      TxnResponse inPieces =
          twin.txn(request.toBuilder().addSuccess(at, op(get("ballast"))).build());

      assertThat(inPieces.toBuilder().removeResponses(at).getResponsesList())
          .as("%s", request)
          .isEqualTo(atOnce.getResponsesList());
      newest = atOnce.getHeader().getRevision();
    }
    assertThat(small.longMessages()).isEqualTo(60);
    assertThat(node.longMessages()).isZero();
  }

  @Test
  void aListOfManyValuesHasEachAtItsKeyAlsoInThePast() {
    List<String> values = IntStream.range(0, 3_000).mapToObj(i -> i + "v".repeat(2_000)).toList();
    for (int from = 0; from < values.size(); from += 100) {
      var puts = txn();
      IntStream.range(from, from + 100)
          .forEach(i -> puts.addSuccess(op(put("many/" + (10_000 + i), values.get(i)))));
      kv.txn(puts.build());
    }

    var newest = kv.range(below("many").build());
    kv.put(put("many/11500", "changed").build());
    var past = kv.range(below("many").setRevision(newest.getHeader().getRevision()).build());

    assertThat(newest.getKvsList())
        .extracting(pair -> pair.getValue().toStringUtf8())
        .isEqualTo(values);
    assertThat(past.getKvsList()).isEqualTo(newest.getKvsList());
  }

  @Test
  void aLeaseListsMoreKeysThanFitIntoAPage() {
    var leases = LeaseGrpc.newBlockingStub(node.channel());
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3_600).build()).getID();
    List<String> keys = IntStream.range(100, 700).mapToObj(i -> i + "k".repeat(4_093)).toList();
    for (int from = 0; from < keys.size(); from += 100) {
      var puts = txn();
      keys.subList(from, from + 100)
          .forEach(key -> puts.addSuccess(op(put(key, "").setLease(lease))));
      kv.txn(puts.build());
    }

    var answer =
        leases.leaseTimeToLive(
            LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());

    assertThat(answer.getGrantedTTL()).isEqualTo(3_600);
    assertThat(answer.getKeysList()).extracting(ByteString::toStringUtf8).isEqualTo(keys);
  }

  /** Each write has a group of keys to itself, because etcd refuses writes that overlap. */
  private TxnRequest.Builder anyTxn(long past, boolean writes, int firstGroup) {
    TxnRequest.Builder txn = txn(op(anyRange(past)));
    for (int group = firstGroup; group < firstGroup + 3; group++) {
      String key = "r/" + group + random.nextInt(3);
      if (writes && random.nextInt(4) == 0) {
        txn.addSuccess(
            op(delete(key).setRangeEnd(bytes("r/" + group + "9")).setPrevKv(random.nextBoolean())));
      } else if (writes) {
        txn.addSuccess(op(put(key, "v".repeat(random.nextInt(4))).setPrevKv(random.nextBoolean())));
      }
      txn.addSuccess(op(anyRange(past)))
          .addSuccess(op(anyRange(past).setKey(bytes(key)).clearRangeEnd()));
    }
    return firstGroup > 0
        ? txn
        : txn.addSuccess(op(get(FenceKeys.PREFIX + "f"))).addSuccess(op(anyTxn(past, writes, 3)));
  }

  private RangeRequest.Builder anyRange(long past) {
    return below("r")
        .setRangeEnd(bytes(random.nextInt(10) == 0 ? "q" : "r0"))
        .setLimit(random.nextInt(4))
        .setSortOrderValue(random.nextInt(3))
        .setSortTargetValue(random.nextInt(5))
        .setKeysOnly(random.nextInt(4) == 0)
        .setCountOnly(random.nextInt(6) == 0)
        .setRevision(random.nextInt(4) == 0 ? past : 0)
        .setMinModRevision(random.nextInt(5) == 0 ? past : 0)
        .setMaxCreateRevision(random.nextInt(5) == 0 ? past : 0);
  }
}
