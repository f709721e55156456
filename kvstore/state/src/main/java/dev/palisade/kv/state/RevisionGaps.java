package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.keys.KeyLocks;
import dev.palisade.kv.state.keys.RecentRevisions;
import dev.palisade.kv.state.lease.QueueKeys;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RevisionJump;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.clock.Hlc;

/**
 * Leaves gaps in the revisions, so that no token repeats after the cluster has lost its past. A gap
 * lands on the clock's line, which no history can have passed. Logs depend on every rule and number
 * here: never change one. Not thread-safe.
 *
 * <p>Example: a new cluster counts 1, 2, 3. Its first grant, at 2027-01-01T00:00Z, gets the token
 * 4,253,111,627,777. After an election a minute later, it goes on at 4,253,117,627,776.
 */
final class RevisionGaps {
  /**
   * More revisions than a former leader has in flight; the line passes them in 0.1 s. So two terms
   * share no revision, even if the later leader's clock is behind.
   */
  static final long MIN_GAP = 10_000;

  /** So long, an empty cluster counts as new, and its elections leave no gap. */
  private static final long NEW_CLUSTER_MILLIS = 60_000;

  private final AppliedPosition position;
  private final Epochs epochs;
  private final RecentRevisions recent;

  /** The operator has asked to go on directly after a backup, and no gap has come since. */
  private boolean omitsNext;

  RevisionGaps(AppliedPosition position, Epochs epochs, RecentRevisions recent) {
    this.position = position;
    this.epochs = epochs;
    this.recent = recent;
  }

  void load(Store store) {
    omitsNext = store.get(Layout.KEPT_REVISIONS_KEY) != null;
  }

  /** Sets whether the next gap of a leader is left out. */
  void omitNext(boolean omits, Batch batch) {
    if (omits) {
      batch.put(Layout.KEPT_REVISIONS_KEY, new byte[] {1});
    } else if (omitsNext) {
      batch.delete(Layout.KEPT_REVISIONS_KEY);
    }
    omitsNext = omits;
  }

  /** Applies a leader's gap. The batch must have no revision yet. */
  void leaveForLeader(long wallMillis, long hlc, Batch batch) {
    long ageMillis = Hlc.millis(hlc) - Hlc.millis(epochs.lineage().identity());
    if (omitsNext) {
      omitNext(false, batch);
    } else if (position.revision > 1 || ageMillis > NEW_CLUSTER_MILLIS) {
      jumpTo(Math.max(position.revision + MIN_GAP, lineAt(wallMillis)), hlc, batch);
    }
  }

  /** Whether the command may give out the first token of a store that has never jumped. */
  boolean isNeededBefore(Command command, long hlc) {
    return epochs.jumpedAt() == 0
        && mayMintToken(command)
        && lineAt(Hlc.millis(hlc)) > position.revision + 1;
  }

  /** Passes the tokens of all earlier clusters. The batch must have no revision yet. */
  void leaveForFirstToken(long hlc, Batch batch) {
    jumpTo(lineAt(Hlc.millis(hlc)), hlc, batch);
  }

  private long lineAt(long wallMillis) {
    return RevisionJump.lineOf(position.revision, epochs.lastRestore(), wallMillis);
  }

  private void jumpTo(long revision, long hlc, Batch batch) {
    epochs.begin(new Epochs.Epoch(revision, position.revision, hlc, false), batch);
    position.revision = revision;
    recent.jumpTo(revision);
  }

  /** A protection makes the revisions of any key tokens. */
  private static boolean mayMintToken(Command command) {
    return command instanceof Command.Grant
        || command instanceof Command.Acquire
        || command instanceof Command.SpareAcquire
        || command instanceof Command.ProtectByLock
        || (command instanceof Command.Write write && write.root().has(RevisionGaps::mayMintToken));
  }

  private static boolean mayMintToken(Step step) {
    return step instanceof Step.TakeFence
        || (step instanceof Step.Put(var key, _, Long lease, _)
            && lease != null
            && lease != 0
            && (QueueKeys.endsWithLease(key, lease) || KeyLocks.followsRecipe(key, lease)));
  }
}
