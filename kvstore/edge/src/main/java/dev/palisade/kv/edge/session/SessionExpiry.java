package dev.palisade.kv.edge.session;

import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * On the leader, tracks when each session's client last sent anything, and proposes to expire
 * sessions that were silent for longer than their time to live. The expiry is a log entry, so that
 * all replicas agree on it. A new leader gives every session its full time again. Thread-safe.
 */
public final class SessionExpiry {
  private final Map<Long, Long> heardNanos = new ConcurrentHashMap<>();

  /** The sessions in {@code heardNanos}, which has no stable order itself. */
  private TreeSet<Long> noted = new TreeSet<>();

  private long notedTerm;

  private final KeptAnswers answers = new KeptAnswers();

  /** What frees the answers of sessions that are idle, but not silent. */
  public KeptAnswers answers() {
    return answers;
  }

  /**
   * The session's client sent something. Ignores sessions that {@link #silent} has not seen yet.
   */
  public void heard(long session, long nowNanos) {
    heardNanos.replace(session, nowNanos);
  }

  /**
   * The sessions that were silent for too long. The time of a session that it did not know starts
   * now. One caller at a time.
   *
   * @param sessions every session of the state
   * @param term in which this node leads; in a new term, all times start again
   */
  public List<Long> silent(List<SessionView> sessions, long term, long nowNanos) {
    Invariant.check(
        term >= notedTerm, "X2: terms of leadership never fall: %d after %d", term, notedTerm);
    if (term != notedTerm) {
      heardNanos.clear();
      noted.clear();
      notedTerm = term;
    }
    TreeSet<Long> ended = noted;
    noted = new TreeSet<>();
    List<Long> silent = new ArrayList<>();
    for (SessionView session : sessions) {
      ended.remove(session.id());
      noted.add(session.id());
      long heard = heardNanos.computeIfAbsent(session.id(), _ -> nowNanos);
      if (nowNanos - heard > session.ttlMillis() * 1_000_000
          && silent.size() < Limits.EXPIRED_SESSIONS) {
        silent.add(session.id());
      }
    }
    ended.forEach(heardNanos::remove);
    Invariant.check(
        heardNanos.size() == noted.size(),
        "X1: each session of the state has one time: %d times, %d sessions",
        heardNanos.size(),
        noted.size());
    return silent;
  }

  /**
   * For this long, signs of life may have had to wait, so it does not count. As {@link #silent},
   * one caller at a time.
   */
  public void extend(long byNanos, long nowNanos) {
    for (long session : noted) {
      heardNanos.computeIfPresent(
          session, (_, heard) -> heard + Math.clamp(nowNanos - heard, 0, byNanos));
    }
  }
}
