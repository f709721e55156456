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
 */
final class WatchAdmission {
  private final RefusedReads refusedReads;
  private final List<Watch> starting;
  private final List<Watch> guarded;
  private final LinkedHashMap<Watch, Error> refusals = new LinkedHashMap<>();
  private @Nullable KvStateMachine followed;
  private @Nullable RecentRevisions recent;
  private long newest;

  /**
   * Will decide on these watches.
   *
   * @param guarded watches that end with a token
   */
  WatchAdmission(RefusedReads refusedReads, List<Watch> starting, List<Watch> guarded) {
    this.refusedReads = refusedReads;
    this.starting = starting;
    this.guarded = guarded;
  }

  /**
   * Decides. Called by the applying thread.
   *
   * @param news is called from now on when there are new revisions
   */
  void run(KvStateMachine machine, Runnable news) {
    newest = machine.revision();
    followed = machine;
    try (StateView view = machine.view()) {
      recent = view.recent();
    }
    if (!recent.isOpen()) {
      recent.open(newest, news);
    }
    for (Watch watch : guarded) {
      refuse(watch, refusalOfToken(refusedReads, machine, watch));
    }
    for (Watch watch : starting) {
      Error denial = watch.denialOf(machine.policy());
      denial = denial != null ? denial : watch.denialOfStart(machine);
      if (denial != null) {
        refuse(watch, denial);
        continue;
      }
      Error ofOtherCluster = refusalOfCluster(machine, watch);
      if (ofOtherCluster != null) {
        refuse(watch, ofOtherCluster);
        continue;
      }
      Error stale = refusalOfToken(refusedReads, machine, watch);
      refuse(watch, stale != null ? stale : refusalOfStart(machine, watch.next()));
    }
  }

  private void refuse(Watch watch, @Nullable Error why) {
    if (why != null) {
      refusals.put(watch, why);
    }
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

  /** The refusal if the revision before this one belongs to a history that a restore replaced. */
  static @Nullable Error refusalIfSkipped(KvStateMachine machine, long fromRevision) {
    long before = Math.max(fromRevision - 1, 1);
    boolean exists = machine.revisionOf(machine.ordinalOf(before)) == before;
    return exists ? null : WireWatches.compacted(fromRevision, machine.revision());
  }

  /** Whether it checked the tokens of running watches. */
  boolean checksTokens() {
    return !guarded.isEmpty();
  }

  List<Watch> starting() {
    return starting;
  }

  /** The newest revision at that moment. */
  long newest() {
    return newest;
  }

  /** The state machine on which it decided. */
  @Nullable KvStateMachine followed() {
    return followed;
  }

  /** The revisions that the state keeps in memory. */
  @Nullable RecentRevisions recent() {
    return recent;
  }

  LinkedHashMap<Watch, Error> refusals() {
    return refusals;
  }
}
