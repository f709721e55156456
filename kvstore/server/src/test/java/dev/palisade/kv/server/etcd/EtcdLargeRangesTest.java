package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.server.etcd.EtcdRequests.below;
import static dev.palisade.kv.server.etcd.EtcdRequests.bytes;
import static dev.palisade.kv.server.etcd.EtcdRequests.delete;
import static dev.palisade.kv.server.etcd.EtcdRequests.errorOf;
import static dev.palisade.kv.server.etcd.EtcdRequests.get;
import static dev.palisade.kv.server.etcd.EtcdRequests.keysOf;
import static dev.palisade.kv.server.etcd.EtcdRequests.op;
import static dev.palisade.kv.server.etcd.EtcdRequests.put;
import static dev.palisade.kv.server.etcd.EtcdRequests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest.SortOrder;
import dev.palisade.proto.etcd.RangeRequest.SortTarget;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RangeStreamResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store has 70 values of 1,000,000 bytes. */
class EtcdLargeRangesTest {
  private static final int VALUES = 70;
  private static final List<String> KEYS =
      IntStream.range(0, VALUES).mapToObj(EtcdLargeRangesTest::keyOf).toList();

  private static EtcdCluster cluster;
  private static KVGrpc.KVBlockingStub kv;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = EtcdCluster.ofOne(directory);
    kv = KVGrpc.newBlockingStub(cluster.channel());
    KEYS.forEach(key -> kv.put(large(key)));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void largeRangesOfOneConnectionAreComplete() throws Exception {
    var stub = KVGrpc.newFutureStub(cluster.channel());

    var largest = stub.range(below("large").setLimit(67).build());
    var last = stub.range(below("large").setLimit(9).setSortOrder(SortOrder.DESCEND).build());
    var all = stub.range(below("large").setKey(bytes(keyOf(60))).build());

    assertThat(keysOf(largest.get())).isEqualTo(KEYS.subList(0, 67));
    assertThat(largest.get().getKvsList())
        .allMatch(pair -> pair.getValue().equals(large(pair.getKey().toStringUtf8()).getValue()));
    assertThat(largest.get().getCount()).isEqualTo(VALUES);
    assertThat(largest.get().getMore()).isTrue();
    assertThat(keysOf(last.get())).isEqualTo(KEYS.reversed().subList(0, 9));
    assertThat(keysOf(all.get())).isEqualTo(KEYS.subList(60, VALUES));
    assertThat(all.get().getMore()).isFalse();
  }

  @Test
  void aPageOfManySmallKeysEndsAtItsLimit() {
    for (int first = 100_000; first < 122_000; first += 125) {
      var puts = txn();
      for (int i = first; i < first + 125; i++) {
        puts.addSuccess(op(put("small/" + i, "")));
      }
      kv.txn(puts.build());
    }
    RangeResponse page = kv.range(below("small").setKey(bytes(keyOf(65))).setLimit(21_005).build());

    assertThat(keysOf(page)).hasSize(21_005).isSorted().endsWith("small/120999");
    assertThat(page.getCount()).isEqualTo(22_005);
    assertThat(page.getMore()).isTrue();
  }

  @Test
  void filtersHoldInEveryPiece() {
    long from = kv.range(get(keyOf(62)).setKeysOnly(true).build()).getKvs(0).getModRevision();

    RangeResponse answer =
        kv.range(
            below("large").setKey(bytes(keyOf(58))).setMinModRevision(from).setLimit(8).build());

    assertThat(keysOf(answer)).isEqualTo(KEYS.subList(62, VALUES));
    assertThat(answer.getCount()).isEqualTo(12);
    assertThat(answer.getMore()).isFalse();
  }

  @Test
  void anAnswerBeyondWhatGrpcAllowsIsRefusedBeforeAnythingChanges() {
    var reads = txn().addAllSuccess(Collections.nCopies(31, op(below("large"))));

    assertThat(errorOf(() -> kv.txn(reads.build())))
        .startsWith("INVALID_ARGUMENT palisade: the answer exceeds 2,147,483,647 bytes");
    assertThat(errorOf(() -> kv.txn(reads.addSuccess(0, op(put("refused", ""))).build())))
        .startsWith(
            "INVALID_ARGUMENT palisade: a transaction that writes may answer 1,073,741,824");
    assertThat(kv.range(get("refused").build()).getCount()).isZero();
  }

  @Test
  void aSortedAnswerIsCompleteUpToItsLimit() {
    var newestFirst = below("large").setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.DESCEND);
    var byValue =
        txn()
            .addAllSuccess(
                Collections.nCopies(4, op(below("large").setSortTarget(SortTarget.VALUE))));

    assertThat(keysOf(kv.range(newestFirst.build()))).isEqualTo(KEYS.reversed());
    assertThat(errorOf(() -> kv.txn(byValue.build()))).contains("to sort exceed 268,435,456 bytes");
    assertThat(errorOf(() -> kv.txn(byValue.addSuccess(op(put("refused", ""))).build())))
        .contains("sort 268,435,456");
  }

  @Test
  void aStreamHasNoLimitAndKeepsToItsRevision() {
    Iterator<RangeStreamResponse> stream = kv.rangeStream(below("large").build());
    RangeResponse first = stream.next().getRangeResponse();
    long later = kv.put(put("large/later", "").build()).getHeader().getRevision();

    RangeResponse.Builder merged = first.toBuilder();
    stream.forEachRemaining(piece -> merged.mergeFrom(piece.getRangeResponse()));
    kv.deleteRange(delete("large/later").build());

    assertThat(first.hasHeader()).isFalse();
    assertThat(keysOf(merged.build())).isEqualTo(KEYS);
    assertThat(merged.getCount()).isEqualTo(VALUES);
    assertThat(merged.getHeader().getRevision()).isEqualTo(later - 1);
    assertThat(errorOf(() -> kv.rangeStream(below("large").setMinModRevision(1).build()).next()))
        .isEqualTo("UNIMPLEMENTED RangeStream does not support revision filters");
  }

  @Test
  void anUnreadAnswerHoldsNobodyUpAndOutlastsACompaction() throws Exception {
    List<String> keys = IntStream.range(10, 30).mapToObj(i -> "gone/" + i).toList();
    keys.forEach(key -> kv.put(large(key)));
    ManagedChannel slow =
        NettyChannelBuilder.forTarget(cluster.endpoint(cluster.nodes().leader()))
            .usePlaintext()
            .flowControlWindow(1 << 16)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    try {
      CompletableFuture<Metadata> begun = new CompletableFuture<>();
      CompletableFuture<RangeResponse> answer = new CompletableFuture<>();
      var call = slow.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onHeaders(Metadata headers) {
              begun.complete(headers);
            }

            @Override
            public void onMessage(RangeResponse message) {
              answer.complete(message);
            }
          },
          new Metadata());
      call.sendMessage(below("gone").build());
      call.halfClose();
      begun.get(60, TimeUnit.SECONDS);

      var deleted =
          kv.deleteRange(delete("gone/").setRangeEnd(bytes("gone0")).setPrevKv(true).build());
      long later = kv.put(put("after", "").build()).getHeader().getRevision();
      kv.compact(CompactionRequest.newBuilder().setRevision(later).build());
      call.request(1);

      assertThat(keysOf(answer.get(60, TimeUnit.SECONDS))).isEqualTo(keys);
      assertThat(answer.get().getKvsList().equals(deleted.getPrevKvsList())).isTrue();
    } finally {
      slow.shutdownNow();
    }
  }

  @Test
  void callsBeyondTheShareOfTheirConnectionWaitForRoom() throws Exception {
    var stub = KVGrpc.newFutureStub(cluster.channel()).withDeadlineAfter(90, TimeUnit.SECONDS);
    List<ListenableFuture<?>> calls = new ArrayList<>();

    for (int i = 0; i < 12; i++) {
      calls.add(stub.put(large("wait/" + i)));
      calls.add(stub.txn(txn(op(put("waits", "")), op(below("large").setLimit(1))).build()));
      calls.add(stub.range(below("large").setLimit(1).build()));
    }

    assertThat(Futures.allAsList(calls).get()).hasSize(36);
    assertThat(kv.range(below("wait").setKeysOnly(true).build()).getKvsList())
        .hasSize(12)
        .allMatch(pair -> pair.getVersion() == 1);
  }

  /** One key has the greatest length, so that no key follows it by one more byte. */
  private static String keyOf(int number) {
    String key = "large/" + (100 + number);
    return number == 3 ? key + "k".repeat(4_096 - key.length()) : key;
  }

  private static PutRequest large(String key) {
    return put(key, key.substring(key.length() - 4).repeat(250_000)).build();
  }
}
