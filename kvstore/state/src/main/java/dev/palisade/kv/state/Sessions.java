package dev.palisade.kv.state;

import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All sessions, the least recently used in log order first. They are in memory except for long
 * answers, and each batch writes the changes. Whether there is room for a session or an answer
 * depends only on the log, so all replicas refuse the same commands. A session is never dropped to
 * make room for others, because one client could then end the sessions of others (Ongaro 2014,
 * §6.3, drops the oldest). Not thread-safe.
 *
 * <p>A session that has acknowledged all of its answers can always continue, whatever others keep.
 */
final class Sessions {
  private final StateHash hash;
  private final Bounds bounds;

  // Ordered by the index of the last use, then by id: one entry can use a session and open another.
  private final LinkedHashMap<Long, Session> byUse = new LinkedHashMap<>();
  private final LinkedHashSet<Session> changed = new LinkedHashSet<>();
  private final List<Session> removed = new ArrayList<>();
  private long totalAnswerBytes;
  private long totalAnswers;

  Sessions(StateHash hash, Bounds bounds) {
    this.hash = hash;
    this.bounds = bounds;
  }

  /** Reads all sessions of the store. */
  void load(Store store) {
    List<Session> all = new ArrayList<>();
    forEach(store, hash, all::add);
    // The rows are ordered by id, and the sort is stable.
    all.sort(Comparator.comparingLong(Session::lastUsedIndex));
    for (Session session : all) {
      byUse.put(session.id(), session);
      totalAnswerBytes += session.answerBytes();
      totalAnswers += session.answers();
    }
  }

  boolean contains(long id) {
    return byUse.containsKey(id);
  }

  /** True unless the session shows that this sequence was never run, or was refused. */
  boolean mayHaveApplied(Request.Once once, Store store) {
    Session session = byUse.get(once.session());
    if (session == null || once.sequence() < session.acknowledgedBelow()) {
      return true;
    }
    if (session.answerBytesOf(once.sequence()) > Limits.SMALL_ANSWER_BYTES) {
      return true; // It is not worth reading.
    }
    Outcome answer = session.answerTo(once.sequence(), store);
    return answer != null && !(answer instanceof Outcome.Refused);
  }

  /** The principal that may use the session; empty for everybody; null if it does not exist. */
  @Nullable String ownerOf(long id) {
    Session session = byUse.get(id);
    return session == null ? null : session.owner();
  }

  /** Closes those that no principal has used. */
  void closeUnowned() {
    List.copyOf(byUse.values()).stream()
        .filter(session -> session.owner().isEmpty())
        .forEach(this::remove);
  }

  /**
   * The session that an entry at this index uses, or null; it becomes the most recently used.
   *
   * @param caller the principal that uses it; empty if it is none
   */
  @Nullable Session use(long id, long atIndex, String caller) {
    Session session = byUse.remove(id);
    if (session != null) {
      byUse.put(id, session);
      session.use(atIndex, caller);
      changed.add(session);
    }
    return session;
  }

  /** Drops acknowledged answers of the session. */
  void acknowledge(Session session, long belowSequence) {
    count(session, -1);
    session.acknowledge(belowSequence);
    count(session, 1);
  }

  /**
   * The limit for keys and values in the next answer of the session; -1 if the session must
   * acknowledge answers first.
   */
  long roomFor(Session session) {
    if (dropsOldest()
        || (totalAnswers < bounds.answers() && totalAnswerBytes < bounds.totalAnswerBytes())) {
      return session.answerBytes() <= bounds.sessionAnswerBytes() ? Limits.ANSWER_BYTES : -1;
    }
    return session.answers() == 0 ? Limits.SMALL_ANSWER_BYTES : -1;
  }

  /** Keeps the first answer; does nothing if the command ended its own session. */
  void remember(Session session, long sequence, byte[] outcome) {
    if (byUse.get(session.id()) != session) {
      return;
    }
    count(session, -1);
    session.remember(sequence, outcome);
    count(session, 1);
    while (dropsOldest() && totalAnswerBytes > bounds.totalAnswerBytes()) {
      remove(byUse.firstEntry().getValue());
    }
  }

  /** The limit of open sessions. */
  int most() {
    return bounds.sessions();
  }

  boolean isFull() {
    return !dropsOldest() && byUse.size() >= bounds.sessions();
  }

  /** Only a log of format 2 makes room in this way. */
  private boolean dropsOldest() {
    return bounds.rules() == Bounds.Rules.FORMAT_2;
  }

  /** Opens a session of this principal for an entry at this index; there must be room. */
  void open(long id, long ttlMillis, long atIndex, String owner) {
    while (dropsOldest() && byUse.size() >= bounds.sessions()) {
      remove(byUse.firstEntry().getValue());
    }
    Invariant.check(
        byUse.size() < bounds.sessions(),
        "S3: a session opens only if there is room: %d of %d",
        byUse.size(),
        bounds.sessions());
    Invariant.check(
        !byUse.containsKey(id), () -> "S4: a session's id is new, but " + id + " is open");
    Session session = new Session(id, ttlMillis, hash);
    session.use(atIndex, owner);
    byUse.put(id, session);
    changed.add(session);
  }

  /** Closes a session; returns whether it existed. */
  boolean close(long id) {
    Session session = byUse.get(id);
    if (session == null) {
      return false;
    }
    remove(session);
    return true;
  }

  /** Ends all sessions. */
  void closeAll() {
    List.copyOf(byUse.values()).forEach(this::remove);
    Invariant.check(
        totalAnswers == 0,
        "S2: without sessions there are no answers: %d answers of %d bytes",
        totalAnswers,
        totalAnswerBytes);
    Invariant.check(
        totalAnswerBytes == 0,
        "S2: without sessions answers take no room: %d bytes of %d answers",
        totalAnswerBytes,
        totalAnswers);
  }

  /** All sessions, the least recently used first. */
  List<SessionView> all() {
    List<SessionView> all = new ArrayList<>(byUse.size());
    for (Session session : byUse.values()) {
      all.add(new SessionView(session.id(), session.ttlMillis(), session.lastUsedIndex()));
    }
    return all;
  }

  /** Adds what changed since the last batch, which ends at this log index. */
  void write(Batch batch, long atIndex) {
    for (Session session : removed) {
      session.erase(batch);
    }
    for (Session session : changed) {
      session.write(batch, atIndex);
    }
    removed.clear();
    changed.clear();
  }

  /** Adds every session in a store to a hash; keeps only one of them in memory at a time. */
  static void addRows(Store store, StateHash hash) {
    StateHash unused = new StateHash(0, 0);
    forEach(store, unused, session -> session.addTo(hash));
  }

  private static void forEach(Store store, StateHash hash, Consumer<Session> each) {
    byte[] from = {Layout.SESSIONS};
    try (Store.Cursor rows =
        store.scan(from, Layout.endOf(Layout.SESSIONS), Store.Direction.ASCENDING)) {
      Session session = null;
      for (; rows.valid(); rows.next()) {
        byte[] key = rows.key();
        boolean isHead = key.length == 1 + Long.BYTES;
        if (!isHead) {
          RowDamage.requireLength("the key of a session's answers", key, 1 + 2 * Long.BYTES);
        }
        long id = BigEndian.getLong(key, 1);
        if (isHead) {
          if (session != null) {
            each.accept(session);
          }
          session = Session.ofHeadRow(id, rows.value(), hash);
        } else if (session == null || session.id() != id) {
          // A session's head comes before its answers.
          throw RowDamage.missing("the head of session " + id, "the session has answers");
        } else {
          session.readAnswers(BigEndian.getLong(key, 1 + Long.BYTES), rows.value());
        }
      }
      if (session != null) {
        each.accept(session);
      }
    }
  }

  private void count(Session session, int sign) {
    totalAnswerBytes += sign * session.answerBytes();
    totalAnswers += (long) sign * session.answers();
    Invariant.check(
        totalAnswerBytes >= 0,
        "S2: the bytes of all sessions' answers are never negative: %d bytes of %d answers",
        totalAnswerBytes,
        totalAnswers);
    Invariant.check(
        totalAnswers >= 0,
        "the size of all sessions' answers is never negative: %d answers of %d bytes",
        totalAnswers,
        totalAnswerBytes);
  }

  private void remove(Session session) {
    count(session, -1);
    session.forgetAll();
    byUse.remove(session.id());
    changed.remove(session);
    removed.add(session);
  }
}
