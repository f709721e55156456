package dev.palisade.kv.edge;

import dev.palisade.kv.edge.node.InternalCommand;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.edge.read.RefusedReads;
import dev.palisade.kv.edge.session.KeptAnswers;
import dev.palisade.kv.edge.session.SessionExpiry;
import dev.palisade.kv.edge.write.HistoryCompaction;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.Replica;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Periodic work of the leader: it expires silent sessions, frees kept answers and notes refused
 * reads once a second, and compacts old versions a few at a time. All are log entries. One tick at
 * a time.
 */
final class Maintenance {
  private static final long SESSION_ROUND_NANOS = 1_000_000_000;

  /** Nobody waits for a command of the leader itself: the next round proposes another. */
  private static final long DEADLINE_NANOS = 1_000_000_000;

  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;
  private final SessionExpiry sessions;
  private final RefusedReads refusedReads;
  private final HistoryCompaction history;
  private long nextSessionRoundNanos;
  private long seenIndex;

  // Written by the applying thread.
  private volatile long silentSessions;

  Maintenance(
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      Leadership leadership,
      SessionExpiry sessions,
      RefusedReads refusedReads,
      HistoryCompaction history,
      long nowNanos) {
    this.replica = replica;
    this.state = state;
    this.leadership = leadership;
    this.sessions = sessions;
    this.refusedReads = refusedReads;
    this.history = history;
    nextSessionRoundNanos = nowNanos + SESSION_ROUND_NANOS;
  }

  /** How many silent sessions this node has proposed to expire. */
  long silentSessions() {
    return silentSessions;
  }

  /** Whether there is a leader, and no entry was applied since the last question. */
  boolean isQuiet() {
    long before = seenIndex;
    seenIndex = replica.applier().appliedIndex();
    return seenIndex == before && leadership.isKnown();
  }

  void tick(long nowNanos) {
    history.tick(nowNanos, replica.applier().lastHlc());
    if (!leadership.isHere()) {
      return;
    }
    if (nowNanos - nextSessionRoundNanos >= 0) {
      nextSessionRoundNanos = nowNanos + SESSION_ROUND_NANOS;
      proposeCommand(nowNanos, () -> expiry(nowNanos));
      proposeCommand(nowNanos, () -> sessions.answers().endOfIdle(state.get(), leadership.term()));
      if (!refusedReads.isEmpty()) {
        proposeCommand(nowNanos, () -> new Command.NoteRefusals(refusedReads.take()));
      }
    }
    KeptAnswers answers = sessions.answers();
    if (answers.hasAcknowledged()) {
      proposeCommand(nowNanos, answers::takeAcknowledged);
    }
    if (!history.isIdle()) {
      proposeWhatIsDue(nowNanos, () -> history.next(state.get(), nowNanos + DEADLINE_NANOS));
    }
  }

  /**
   * Reads the state and proposes a command if one is due.
   *
   * @param due runs on the applying thread; null when nothing is due
   */
  private void proposeWhatIsDue(long nowNanos, Supplier<@Nullable PendingProposal<Outcome>> due) {
    Runnable propose =
        () -> {
          PendingProposal<Outcome> call = due.get();
          if (call != null) {
            replica.propose(List.of(call));
          }
        };
    replica.readForObserver(new ObserverRead(nowNanos + DEADLINE_NANOS, propose, () -> {}));
  }

  private @Nullable Command expiry(long nowNanos) {

    List<Long> silent = sessions.silent(state.get().sessions(), leadership.term(), nowNanos);
    if (silent.isEmpty()) {
      return null;
    }
    silentSessions += silent.size();
    return new Command.ExpireSessions(silent);
  }

  private void proposeCommand(long nowNanos, Supplier<@Nullable Command> due) {
    proposeWhatIsDue(
        nowNanos,
        () ->
            due.get() instanceof Command command
                ? new InternalCommand(command, nowNanos + DEADLINE_NANOS, () -> {})
                : null);
  }
}
