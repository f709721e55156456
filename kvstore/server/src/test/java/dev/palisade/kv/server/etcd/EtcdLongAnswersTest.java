package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.server.etcd.EtcdRequests.below;
import static dev.palisade.kv.server.etcd.EtcdRequests.bytes;
import static dev.palisade.kv.server.etcd.EtcdRequests.delete;
import static dev.palisade.kv.server.etcd.EtcdRequests.get;
import static dev.palisade.kv.server.etcd.EtcdRequests.op;
import static dev.palisade.kv.server.etcd.EtcdRequests.put;
import static dev.palisade.kv.server.etcd.EtcdRequests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeRequest.SortTarget;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long answers through a follower. */
class EtcdLongAnswersTest {
  private static EtcdCluster cluster;
  private static KVGrpc.KVBlockingStub kv;

  private final SplittableRandom random = new SplittableRandom(1);

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = new EtcdCluster(directory, 3, Map.of("max-request-bytes", "10485760"));
    kv = KVGrpc.newBlockingStub(cluster.channel());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** A twin at the same revision runs each transaction without the get that makes it long. */
  @Test
  void everyOperationAnswersInPiecesWhatItAnswersAtOnce(@TempDir Path directory)
      throws IOException {
    long first = kv.put(put("ballast", "b".repeat(4_200_000)).build()).getHeader().getRevision();
    try (EtcdCluster other = EtcdCluster.ofOne(directory)) {
      var twin = KVGrpc.newBlockingStub(other.channel());
      for (long revision = 1; revision < first; revision++) {
        twin.put(put("ballast", "").build());
      }
      long newest = first;
      for (int i = 0; i < 60; i++) {
        TxnRequest request = anyTxn(random.nextLong(first, newest + 1), i % 3 != 2, 0).build();
        int at = random.nextInt(request.getSuccessCount() + 1);

        TxnResponse atOnce = twin.txn(request);
        TxnResponse inPieces =
            kv.txn(request.toBuilder().addSuccess(at, op(get("ballast"))).build());

        assertThat(inPieces.toBuilder().removeResponses(at).getResponsesList())
            .as("%s", request)
            .isEqualTo(atOnce.getResponsesList());
        newest = atOnce.getHeader().getRevision();
      }
    }
  }

  @Test
  void theLargestValueComesBackInEveryWay() {
    String value = "v".repeat(10_400_000);
    kv.put(put("largest/a", value).build());

    var found =
        List.of(
            kv.range(get("largest/a").build()).getKvs(0),
            kv.range(below("largest").setSortTarget(SortTarget.VALUE).build()).getKvs(0),
            kv.put(put("largest/a", "").setIgnoreValue(true).setPrevKv(true).build()).getPrevKv(),
            kv.deleteRange(delete("largest/a").setPrevKv(true).build()).getPrevKvs(0));

    assertThat(found).extracting(pair -> pair.getValue().equals(bytes(value))).containsOnly(true);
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
    var leases = LeaseGrpc.newBlockingStub(cluster.channel());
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
