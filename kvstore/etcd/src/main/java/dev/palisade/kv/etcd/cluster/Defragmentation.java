package dev.palisade.kv.etcd.cluster;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.admission.StateBudget;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.etcd.DefragmentResponse;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.WholeRange;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One call of Defragment. etcd's compaction at a revision frees the values that this revision has
 * deleted. Here they stay until a later compaction, because clients may watch from that revision.
 * But an operator deletes, and then compacts at the newest revision, and a full store gets no later
 * one. So in that case this drops the newest revision's changes too, if much space depends on it.
 *
 * @param reclaim see {@link EtcdMaintenance.Storage}
 */
record Defragmentation(
    EtcdNode node, Consumer<Runnable> reclaim, EtcdCall<DefragmentResponse> call) {
  private static final long MUCH_BYTES = 16 << 20;
  private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

  void run() {
    answerInTime();
    // Only after a pass is this node up to date, and known to be full.
    dropNewestOr(
        false,
        () -> reclaim.accept(() -> dropNewestOr(EtcdMaintenance.isFull(node), this::answer)));
  }

  /** A routine call must not fail because the store is large. The pass continues without it. */
  private void answerInTime() {
    long millis = call.caller().timeoutMillis();
    if (millis > 0) {
      Runnable unlessFull =
          () -> {
            if (!EtcdMaintenance.isFull(node)) {
              answer();
            }
          };
      call.whenOver(
          node.clients().schedule(unlessFull, millis * 4 / 5, TimeUnit.MILLISECONDS)::cancel);
    }
  }

  private void dropNewestOr(boolean isFull, Runnable otherwise) {
    long newest = node.header().getRevision();
    if (node.compactedRevision() != newest || !node.leadership().isKnown()) {
      otherwise.run();
    } else if (isFull) {
      drop(newest);
    } else {
      ifDeletedMuch(newest, () -> drop(newest), otherwise);
    }
  }

  /** It takes all keys to be of the same size. */
  private void ifDeletedMuch(long revision, Runnable then, Runnable otherwise) {
    StateBudget size = node.edge().space().measured().state();
    long much = size.limitBytes() > 0 ? Math.min(MUCH_BYTES, size.limitBytes() / 10) : MUCH_BYTES;
    countKeys(
        revision - 1,
        otherwise,
        before ->
            countKeys(
                revision,
                otherwise,
                after -> {
                  double deleted = (double) (before - after) / Math.max(1, before);
                  (deleted * size.usedBytes() > much ? then : otherwise).run();
                }));
  }

  private void countKeys(long revision, Runnable failed, LongConsumer then) {
    RangeRequest.Builder count =
        RangeRequest.newBuilder()
            .setRangeEnd(ALL_KEYS)
            .setCountOnly(true)
            .setWhole(WholeRange.getDefaultInstance())
            .setConsistency(Consistency.STALE)
            .setAtRevision(revision);

    call.attempt(
        Operation.newBuilder().setRange(count),
        result -> {
          if (result.hasError()) {
            failed.run();
          } else {
            then.accept(result.getRange().getCount());
          }
        });
  }

  /** A caller that may not compact still gets the rest. */
  private void drop(long revision) {
    call.attempt(
        Operation.newBuilder().setCompact(CompactRequest.newBuilder().setRevision(revision)),
        _ -> reclaim.accept(this::answer));
  }

  private void answer() {
    call.answer(DefragmentResponse.newBuilder().setHeader(node.header()).build());
  }
}
