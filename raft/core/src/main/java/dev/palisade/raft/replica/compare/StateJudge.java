package dev.palisade.raft.replica.compare;

import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.StateMachine;
import dev.palisade.raft.log.format.BadRecordException;
import dev.palisade.raft.replica.spi.StateComparison;
import dev.palisade.raft.replica.spi.StateReport;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replica's part in comparing states: it hashes its state after each mark, and checks the
 * verdicts in the log. It drops its state only with evidence of its own, since a verdict may be
 * based on reports that the named members never sent:
 *
 * <ul>
 *   <li>A replica considers a verdict only if the verdict names it, and names less than half of the
 *       voters.
 *   <li>It computes the hash of its rows again. If the result differs from the hash that it keeps,
 *       the state is damaged.
 *   <li>If the hashes are equal, a second verdict on a later mark must say the same.
 *   <li>It ignores verdicts that were in the log when it started: it has already considered them,
 *       and its state may have been replaced since.
 * </ul>
 *
 * Called by the applier alone.
 */
public final class StateJudge {
  private static final int MARKS_REMEMBERED = 64;

  private final NodeId self;
  private final StateMachine<?> stateMachine;
  private final Supplier<Membership> membership;
  private final long replayedIndex;

  /** The hashes of the state after the last marks; older verdicts are ignored. */
  private final TreeMap<EntryId, StateReport> marks =
      new TreeMap<>(Comparator.comparingLong(EntryId::index).thenComparingLong(EntryId::term));

  /**
   * The mark of the verdict that named this replica although its rows match the hash that it keeps.
   */
  private @Nullable EntryId accusedAt;

  /**
   * @param membership in force now
   * @param replayedIndex the last index of the log at the start
   */
  public StateJudge(
      NodeId self,
      StateMachine<?> stateMachine,
      Supplier<Membership> membership,
      long replayedIndex) {
    this.self = self;
    this.stateMachine = stateMachine;
    this.membership = membership;
    this.replayedIndex = replayedIndex;
  }

  /** The state's hash after a mark; null if the state machine keeps none. */
  public @Nullable StateReport mark(EntryId at) {
    byte[] hash = stateMachine.hash();
    if (hash.length == 0) {
      return null;
    }
    StateReport report = StateReport.of(at, hash);
    marks.put(at, report);
    if (marks.size() > MARKS_REMEMBERED) {
      marks.pollFirstEntry();
    }
    return report;
  }

  /** Another state has replaced this one. */
  public void forget() {
    marks.clear();
    accusedAt = null;
  }

  /**
   * Considers a verdict.
   *
   * @throws StateDivergedException if this state does not match the log
   */
  public void judge(Entry entry) throws StateDivergedException {
    StateVerdict verdict;
    try {
      verdict = StateVerdict.decode(entry.payload());
    } catch (BadRecordException e) {
      return; // It comes from a faulty or newer leader, and proves nothing.
    }
    StateReport own = marks.get(verdict.right().at());
    if (entry.id().index() <= replayedIndex || own == null) {
      return;
    }
    if (own.equals(verdict.right())) {
      accusedAt = null; // This state has the right hash there, whatever the verdict says.
      return;
    }
    if (!verdict.different().contains(self) || !isMinority(verdict.different())) {
      return;
    }
    EntryId before = accusedAt;
    boolean isAgain = before != null && before.index() < own.at().index();
    if (isAgain || !fitsItsRows()) {
      throw new StateDivergedException(own, verdict.right());
    }
    accusedAt = own.at();
  }

  private boolean isMinority(List<NodeId> different) {
    Membership now = membership.get();
    return StateComparison.isMinority(now, different);
  }

  private boolean fitsItsRows() {
    try {
      return Arrays.equals(stateMachine.recomputedHash(), stateMachine.hash());
    } catch (Invariant.Violation contradiction) {
      return false;
    }
  }
}
