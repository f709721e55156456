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

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import dev.palisade.kv.etcd.EtcdAnswers;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeRequest.SortOrder;
import dev.palisade.proto.etcd.RangeRequest.SortTarget;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RangeStreamResponse;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The tests share a node, whose values of 1,000,000 bytes together exceed its memory for answers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdLargeRangesTest {
  private static final int VALUES = Boolean.getBoolean("tests.full") ? 70 : 37;
  private static final List<String> KEYS =
      IntStream.range(0, VALUES).mapToObj(EtcdLargeRangesTest::keyOf).toList();

  private final OneEtcdNode node = new OneEtcdNode();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());

  @BeforeAll
  void fill() {
    KEYS.forEach(key -> kv.put(large(key)));
  }

  @Test
  void largeRangesOfOneConnectionAreComplete() {
    var stub = KVGrpc.newFutureStub(node.channel());

    var ranges =
        List.of(
            below("large").setLimit(VALUES - 3),
            below("large").setLimit(9).setSortOrder(SortOrder.DESCEND),
            below("large").setKey(bytes(keyOf(VALUES - 10))));
    List<Future<RangeResponse>> calls = new ArrayList<>();

    node.together(() -> ranges.forEach(range -> calls.add(stub.range(range.build()))));
    RangeResponse largest = node.resultOf(calls.get(0));
    RangeResponse last = node.resultOf(calls.get(1));
    RangeResponse all = node.resultOf(calls.get(2));

    assertThat(keysOf(largest)).isEqualTo(KEYS.subList(0, VALUES - 3));
    assertThat(largest.getKvsList())
        .allMatch(pair -> pair.getValue().equals(large(pair.getKey().toStringUtf8()).getValue()));
    assertThat(largest.getCount()).isEqualTo(VALUES);
    assertThat(largest.getMore()).isTrue();
    assertThat(keysOf(last)).isEqualTo(KEYS.reversed().subList(0, 9));
    assertThat(keysOf(all)).isEqualTo(KEYS.subList(VALUES - 10, VALUES));
    assertThat(all.getMore()).isFalse();
  }

  @Test
  @Tag("long")
  void aPageOfManySmallKeysEndsAtItsLimit() {
    for (int first = 100_000; first < 122_000; first += 125) {
      var puts = txn();
      for (int i = first; i < first + 125; i++) {
        puts.addSuccess(op(put("small/" + i, "")));
      }
      kv.txn(puts.build());
    }
    RangeResponse page =
        kv.range(below("small").setKey(bytes(keyOf(VALUES - 5))).setLimit(21_005).build());

    assertThat(keysOf(page)).hasSize(21_005).isSorted().endsWith("small/120999");
    assertThat(page.getCount()).isEqualTo(22_005);
    assertThat(page.getMore()).isTrue();
  }

  @Test
  void filtersHoldInEveryPiece() {
    long from =
        kv.range(get(keyOf(VALUES - 8)).setKeysOnly(true).build()).getKvs(0).getModRevision();

    RangeResponse answer =
        kv.range(
            below("large")
                .setKey(bytes(keyOf(VALUES - 12)))
                .setMinModRevision(from)
                .setLimit(8)
                .build());

    assertThat(keysOf(answer)).isEqualTo(KEYS.subList(VALUES - 8, VALUES));
    assertThat(answer.getCount()).isEqualTo(12);
    assertThat(answer.getMore()).isFalse();
  }

  @Test
  void anAnswerBeyondWhatGrpcAllowsIsRefusedBeforeAnythingChanges() {
    var reads =
        txn().addAllSuccess(Collections.nCopies(Math.ceilDiv(2_148, VALUES), op(below("large"))));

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
                Collections.nCopies(
                    Math.ceilDiv(269, VALUES), op(below("large").setSortTarget(SortTarget.VALUE))));

    assertThat(keysOf(kv.range(newestFirst.build()))).isEqualTo(KEYS.reversed());
    assertThat(errorOf(() -> kv.txn(byValue.build()))).contains("to sort exceed 268,435,456 bytes");
    assertThat(errorOf(() -> kv.txn(byValue.addSuccess(op(put("refused", ""))).build())))
        .contains("sort 268,435,456");
  }

  @Test
  void aStreamHasNoLimitAndKeepsToItsRevision() {
    var stream = stream(below("large"));
    RangeResponse first = stream.next().getRangeResponse();
    long later = kv.put(put("large/later", "").build()).getHeader().getRevision();

    RangeResponse.Builder merged = first.toBuilder();
    while (!merged.hasHeader()) {
      merged.mergeFrom(stream.next().getRangeResponse());
    }
    kv.deleteRange(delete("large/later").build());

    assertThat(stream.end()).isEqualTo(Status.OK);
    assertThat(first.hasHeader()).isFalse();
    assertThat(keysOf(merged.build())).isEqualTo(KEYS);
    assertThat(merged.getCount()).isEqualTo(VALUES);
    assertThat(merged.getHeader().getRevision()).isEqualTo(later - 1);
    assertThat(stream(below("large").setMinModRevision(1)).end().asException())
        .hasMessage("UNIMPLEMENTED: RangeStream does not support revision filters");
  }

  /** Whole steps of these reads pass only keys beyond the limit, or of a later revision. */
  @Test
  @Tag("long")
  void thePieceThatFillsAPageIsTheLastAndNoneBeforeItIsEmpty() {
    List.of("pods/a1", "pods/a2", "pods/z1", "pods/z2").forEach(key -> kv.put(large(key)));
    long before = kv.put(put("pods/z3", "").build()).getHeader().getRevision();
    for (int first = 0; first < 70_000; first += 125) {
      var puts = txn();
      for (int i = first; i < first + 125; i++) {
        puts.addSuccess(op(put("pods/m" + i, "")));
      }
      kv.txn(puts.build());
    }
    try {
      assertPieces(below("pods").setLimit(500), 500, 70_005);
      assertPieces(below("pods").setRevision(before).setLimit(2), 2, 5);
      assertPieces(below("pods").setRevision(before), 5, 5);
    } finally {
      kv.deleteRange(delete("pods/").setRangeEnd(bytes("pods0")).build());
    }
  }

  private void assertPieces(RangeRequest.Builder range, int pairs, int count) {
    var stream = stream(range);
    RangeResponse.Builder merged = RangeResponse.newBuilder();
    while (merged.getKvsCount() < pairs) {
      RangeResponse piece = stream.next().getRangeResponse();
      assertThat(piece.getKvsCount()).isPositive();
      merged.mergeFrom(piece);
    }
    assertThat(keysOf(merged.build())).hasSize(pairs).isSorted().doesNotHaveDuplicates();
    assertThat(merged.getHeader().getRevision()).isPositive();
    assertThat(merged.getCount()).isEqualTo(count);
    assertThat(merged.getMore()).isEqualTo(pairs < count);
    assertThat(stream.end()).isEqualTo(Status.OK);
  }

  @Test
  void anUnreadAnswerHoldsNobodyUpAndOutlastsACompaction() {
    List<String> keys = IntStream.range(10, 16).mapToObj(i -> "gone/" + i).toList();
    keys.forEach(key -> kv.put(large(key)));
    EtcdAnswers<RangeRequest, RangeResponse> unread = node.answers();
    int before = node.longMessages();
    KVGrpc.newStub(node.connect()).range(below("gone").build(), unread);
    node.await(() -> node.longMessages() > before);

    var deleted =
        kv.deleteRange(delete("gone/").setRangeEnd(bytes("gone0")).setPrevKv(true).build());
    long later = kv.put(put("after", "").build()).getHeader().getRevision();
    kv.compact(CompactionRequest.newBuilder().setRevision(later).build());
    RangeResponse answer = unread.next();

    assertThat(keysOf(answer)).isEqualTo(keys);
    assertThat(answer.getKvsList().equals(deleted.getPrevKvsList())).isTrue();
  }

  @Test
  void callsBeyondTheShareOfTheirConnectionWaitForRoom() {
    var stub = KVGrpc.newFutureStub(node.channel());
    List<ListenableFuture<?>> calls = new ArrayList<>();

    node.together(
        () -> {
          for (int i = 0; i < 12; i++) {
            calls.add(stub.put(large("wait/" + i)));
            calls.add(stub.txn(txn(op(put("waits", "")), op(below("large").setLimit(1))).build()));
            calls.add(stub.range(below("large").setLimit(1).build()));
          }
        });

    assertThat(node.resultOf(Futures.allAsList(calls))).hasSize(36);
    assertThat(kv.range(below("wait").setKeysOnly(true).build()).getKvsList())
        .hasSize(12)
        .allMatch(pair -> pair.getVersion() == 1);
  }

  private EtcdAnswers<RangeRequest, RangeStreamResponse> stream(RangeRequest.Builder range) {
    EtcdAnswers<RangeRequest, RangeStreamResponse> pieces = node.answers();
    KVGrpc.newStub(node.channel()).rangeStream(range.build(), pieces);
    return pieces;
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
