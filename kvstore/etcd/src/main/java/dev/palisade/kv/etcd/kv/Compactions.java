package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.proto.etcd.CompactionResponse;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Compacts as etcd does. Its clients may watch from the compacted revision, so the store compacts
 * at the one before, and reads refuse that one too.
 *
 * @param isPhysical whether the answer waits until this node has dropped the versions, however long
 *     that takes
 */
record Compactions(EtcdNode node, boolean isPhysical) {
  private static final long LOOK_MILLIS = 100;

  /**
   * The store accepts a repeated compaction, so a read first brings this node up to date. It also
   * checks the caller's tokens.
   */
  void run(EtcdCall<CompactionResponse> call, long revision) {
    call.run(
        new KvRequests(node).operationOf(call.caller(), TxnRequest.getDefaultInstance()),
        now -> {
          long compacted = node.compactedRevision();
          if (revision < 0 || (compacted > 0 && revision <= compacted)) {
            call.fail(EtcdErrors.compacted());
          } else if (revision > now.getTxn().getRevision()) {
            call.fail(EtcdErrors.futureRevision());
          } else if (revision <= 1) {
            answer(call); // Nothing precedes the empty store.
          } else {
            compactBefore(call, revision);
          }
        });
  }

  private void compactBefore(EtcdCall<CompactionResponse> call, long revision) {
    call.attempt(
        at(revision - 1),
        result -> {
          OptionalLong backup = lastOfBackupBefore(revision);
          if (!result.hasError()) {
            answerOnceSwept(call, revision - 1);
          } else if (result.getError().getCode() == ErrorCode.INVALID && backup.isPresent()) {
            // A restore has skipped the revision before.
            call.run(at(backup.getAsLong()), _ -> answerOnceSwept(call, backup.getAsLong()));
          } else {
            call.fail(result.getError());
          }
        });
  }

  private void answerOnceSwept(EtcdCall<CompactionResponse> call, long revision) {
    if (!isPhysical || node.state().get().hasSwept(revision)) {
      answer(call);
      return;
    }
    Scheduler.Timer next =
        node.clients()
            .schedule(() -> answerOnceSwept(call, revision), LOOK_MILLIS, TimeUnit.MILLISECONDS);
    call.whenOver(next::cancel);
  }

  private OptionalLong lastOfBackupBefore(long revision) {
    return node.state().get().lineage().ancestors().stream()
        .mapToLong(Lineage.Ancestor::lastRevision)
        .filter(last -> last < revision)
        .max();
  }

  private static Operation.Builder at(long revision) {
    return Operation.newBuilder().setCompact(CompactRequest.newBuilder().setRevision(revision));
  }

  private void answer(EtcdCall<CompactionResponse> call) {
    call.answer(CompactionResponse.newBuilder().setHeader(node.header()).build());
  }
}
