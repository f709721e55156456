package dev.palisade.kv.edge.watch;

import dev.palisade.kv.edge.call.IdentityCheck;
import dev.palisade.kv.edge.read.RefusedReads;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.keys.RecentRevisions;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.proto.kv.Error;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the applying thread, between two batches, whether watches may start or continue. So a
 * start comes either before a compaction or after it, and a watch knows which.
 *
 * @param followed the state machine on which it decided
 * @param recent the revisions that the state keeps in memory
 * @param newest the newest revision at that moment
 */
record WatchAdmission(
    KvStateMachine followed,
    RecentRevisions recent,
    long newest,
    LinkedHashMap<Watch, Error> refusals) {
  /**
   * Decides. Called by the applying thread.
   *
   * @param guarded running watches that end with a token
   * @param news is called from now on when there are new revisions
   */
  static WatchAdmission of(
      KvStateMachine machine,
      RefusedReads refusedReads,
      List<Watch> starting,
      List<Watch> guarded,
      Runnable news) {
    RecentRevisions recent;
    try (StateView view = machine.view()) {
      recent = view.recent();
    }
    if (!recent.isOpen()) {
      recent.open(machine.revision(), news);
    }
    LinkedHashMap<Watch, Error> refusals = new LinkedHashMap<>();
    for (Watch watch : guarded) {
      refusals.computeIfAbsent(watch, _ -> refusalOfToken(refusedReads, machine, watch));
    }
    for (Watch watch : starting) {
      refusals.computeIfAbsent(watch, _ -> refusalOfNew(refusedReads, machine, watch));
    }
    return new WatchAdmission(machine, recent, machine.revision(), refusals);
  }

  private static @Nullable Error refusalOfNew(
      RefusedReads refusedReads, KvStateMachine machine, Watch watch) {
    Error refusal = watch.denialOf(machine.policy());
    refusal = refusal != null ? refusal : watch.denialOfStart(machine);
    refusal = refusal != null ? refusal : refusalOfCluster(machine, watch);
    refusal = refusal != null ? refusal : refusalOfToken(refusedReads, machine, watch);
    return refusal != null ? refusal : refusalOfStart(machine, watch.next());
  }

  /**
   * The refusal if the watch has to end because of a token, otherwise null. The tokens that the
   * store mints are revisions, so this node may not have applied the grant of a higher one yet.
   */
  static @Nullable Error refusalOfToken(
      RefusedReads refusedReads, KvStateMachine machine, Watch watch) {
    for (Guard token : watch.untilFenced()) {
      if (token.token() > machine.revision() && !isExternal(machine, token.fence())) {
        return WireErrors.deadline(
            "this node has not reached token %d of fence '%s'; use another node"
                .formatted(token.token(), token.fence()),
            Error.Outcome.REFUSED);
      }
    }
    Outcome.Fenced refusal = machine.refusalOf(watch.untilFenced());
    return refusal == null ? null : refusedReads.refused(refusal);
  }

  /** A node without an identity may only lag, so it leaves the decision to another one. */
  private static @Nullable Error refusalOfCluster(KvStateMachine machine, Watch watch) {
    Lineage lineage = machine.lineage();
    Error refusal = IdentityCheck.refusalOf(watch.start(), lineage, machine.revision());
    return refusal == null || lineage.identity() != Lineage.NO_IDENTITY
        ? refusal
        : WireErrors.deadline(
            "this node does not know the identity of its cluster yet; use another node",
            Error.Outcome.REFUSED);
  }

  /** Whether the tokens of a fence come from another system, and can be any numbers. */
  private static boolean isExternal(KvStateMachine machine, String fence) {
    FenceState state = machine.ownership().fence(fence);
    return state != null && state.kind() == FenceKind.EXTERNAL;
  }

  /**
   * All changes from a revision on are available exactly if the state before it can be read. The
   * client may have read that state, or seen all changes up to it.
   */
  private static @Nullable Error refusalOfStart(KvStateMachine machine, long fromRevision) {
    long before = Math.max(fromRevision - 1, 1);
    if (fromRevision == 0 || before > machine.revision()) {
      return null;
    }
    if (before < machine.compactedRevision()) {
      return WireWatches.compacted(fromRevision, machine.compactedRevision());
    }
    return refusalIfSkipped(machine, fromRevision);
  }

  /**
   * The refusal if the revision before this one belongs to a lost history. A header may show the
   * revision of a jump itself, so a watch can start there.
   */
  static @Nullable Error refusalIfSkipped(KvStateMachine machine, long fromRevision) {
    long before = Math.max(fromRevision - 1, 1);
    return !machine.hasSkipped(before) || !machine.hasSkipped(before + 1)
        ? null
        : WireWatches.compacted(fromRevision, machine.revision());
  }
}
