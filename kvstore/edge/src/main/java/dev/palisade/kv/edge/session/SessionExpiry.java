package dev.palisade.kv.edge.session;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.call.InFlight;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.session.SessionView;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * On the leader, tracks when each session's client last sent anything, and proposes to expire
 * sessions that were silent for longer than their time to live. The expiry is a log entry, so that
 * all replicas agree on it. A new leader gives every session its full time again. Thread-safe.
 */
public final class SessionExpiry {
  /** The calls of one session. */
  private static final class Activity {
    final String owner;
    final AtomicInteger inFlight = new AtomicInteger();
    volatile long heardNanos;

    Activity(String owner, long nowNanos) {
      this.owner = owner;
      heardNanos = nowNanos;
    }

    void ended(long nowNanos) {
      heardNanos = nowNanos;
      inFlight.decrementAndGet();
    }
  }

  private final Map<Long, Activity> activities = new ConcurrentHashMap<>();

  /** The sessions in {@code activities}, which has no stable order itself. */
  private TreeSet<Long> noted = new TreeSet<>();

  private long notedTerm;

  private final KeptAnswers answers = new KeptAnswers();

  /** What frees the answers of sessions that are idle, but not silent. */
  public KeptAnswers answers() {
    return answers;
  }

  /**
   * A call of a session was admitted; the session is not silent until the call ends. Ignores
   * callers that may not use it, and sessions that {@link #silent} has not seen yet.
   */
  public void heard(long session, InFlight call, Caller caller, Policy policy) {
    Activity activity = activities.get(session);
    if (activity != null
        && (!policy.isEnforced()
            || activity.owner.isEmpty()
            || activity.owner.equals(caller.owner()))) {
      activity.inFlight.incrementAndGet();
      call.whenEnded(activity::ended);
    }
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
      activities.clear();
      noted.clear();
      notedTerm = term;
    }
    TreeSet<Long> ended = noted;
    noted = new TreeSet<>();
    List<Long> silent = new ArrayList<>();
    for (SessionView session : sessions) {
      ended.remove(session.id());
      noted.add(session.id());
      Activity activity =
          activities.computeIfAbsent(session.id(), _ -> new Activity(session.owner(), nowNanos));
      long heard = activity.inFlight.get() > 0 ? nowNanos : activity.heardNanos;
      if (nowNanos - heard > session.ttlMillis() * 1_000_000
          && silent.size() < Limits.EXPIRED_SESSIONS) {
        silent.add(session.id());
      }
    }
    ended.forEach(activities::remove);
    Invariant.check(
        activities.size() == noted.size(),
        "X1: each session of the state has one time: %d times, %d sessions",
        activities.size(),
        noted.size());
    return silent;
  }
}
