package dev.palisade.kv.edge.session;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Usage;
import dev.palisade.kv.state.session.SessionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * On the leader, frees the answers that idle clients keep. A client that says so in a keep-alive
 * loses only its answers. The others lose their sessions, but only while they take more than a
 * quarter of a limit together. Only for the applying thread, unless a method says otherwise.
 */
public final class KeptAnswers {
  private static final int IDLE_SHARES = 4;

  /** By session: its client needs no answer below this sequence. */
  private final TreeMap<Long, Long> acknowledged = new TreeMap<>();

  private volatile boolean hasAcknowledged;

  // At the previous round: sessions that no later entry has used are idle.
  private long roundIndex;
  private long roundTerm;

  /** The client of a session has said that it needs no answer below this sequence. */
  void acknowledged(KvStateMachine state, long session, long belowSequence) {
    if (state.keepsAnswerBelow(session, belowSequence)) {
      acknowledged.merge(session, belowSequence, Math::max);
      hasAcknowledged = true;
    }
  }

  /** Whether {@link #takeAcknowledged} may have something. Any thread. */
  public boolean hasAcknowledged() {
    return hasAcknowledged;
  }

  /** The command that drops acknowledged answers, or null. If it is lost, clients repeat theirs. */
  public @Nullable Command takeAcknowledged() {
    List<Command.Acknowledged> all = new ArrayList<>();
    while (!acknowledged.isEmpty() && all.size() < Limits.EXPIRED_SESSIONS) {
      var first = acknowledged.pollFirstEntry();
      all.add(new Command.Acknowledged(first.getKey(), first.getValue()));
    }
    hasAcknowledged = !acknowledged.isEmpty();
    return all.isEmpty() ? null : new Command.DropAnswers(all);
  }

  /**
   * The command that ends idle sessions, or null. Call it once a round, in a term of leadership.
   */
  public @Nullable Command endOfIdle(KvStateMachine state, long term) {
    long unusedSinceIndex = term == roundTerm ? roundIndex : 0;
    roundIndex = state.applied().index();
    roundTerm = term;
    List<SessionView> idle = new ArrayList<>(state.sessions());
    idle.removeIf(each -> each.answers() == 0 || each.lastUsedIndex() > unusedSinceIndex);
    Usage usage = state.usage();
    List<Long> ended = new ArrayList<>();
    takeLargest(idle, SessionView::answerBytes, usage.of(Usage.Limit.ANSWER_BYTES).most(), ended);
    takeLargest(idle, SessionView::answers, usage.of(Usage.Limit.ANSWERS).most(), ended);
    return ended.isEmpty() ? null : new Command.EndIdleSessions(ended, unusedSinceIndex);
  }

  /**
   * Adds the largest sessions to {@code ended}, until the others use at most a quarter of the
   * limit.
   */
  private static void takeLargest(
      List<SessionView> idle, ToLongFunction<SessionView> size, long limit, List<Long> ended) {
    // Of equally large ones, the least recently used is the last.
    idle.sort(Comparator.comparingLong(size).thenComparingLong(each -> -each.lastUsedIndex()));
    for (long kept = idle.stream().mapToLong(size).sum(); kept > limit / IDLE_SHARES; ) {
      SessionView largest = idle.removeLast();
      kept -= size.applyAsLong(largest);
      ended.add(largest.id());
    }
  }
}
