package dev.palisade.kv.state.session;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Shares;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All sessions, the least recently used in log order first. They are in memory except for long
 * answers, and each batch writes the changes. Whether there is room for a session or an answer
 * depends only on the log, so all replicas refuse the same commands. Not thread-safe.
 *
 * <p>At the limit, a new session replaces the least recently used one (Ongaro 2014, §6.3), but of
 * the principal that has the most: so nobody can end the sessions of one who has fewer. A session
 * that has acknowledged all of its answers can always continue, whatever others keep.
 */
public final class Sessions {
  private final StateHash hash;
  private final Bounds bounds;

  // Ordered by the index of the last use, then by id: one entry can use a session and open another.
  private final LinkedHashMap<Long, Session> byUse = new LinkedHashMap<>();
  private final LinkedHashSet<Session> changed = new LinkedHashSet<>();
  private final List<Session> removed = new ArrayList<>();
  private final Supplier<Rules> rules;
  private final Shares open;
  private final Shares answers;
  private final Shares answerBytes;

  public Sessions(StateHash hash, Bounds bounds, Supplier<Rules> rules) {
    this.hash = hash;
    this.bounds = bounds;
    this.rules = rules;
    open = new Shares(bounds.sessions());
    answers = new Shares(bounds.answers());
    answerBytes = new Shares(bounds.totalAnswerBytes());
  }

  /** Reads all sessions of the store. */
  public void load(Store store) {
    List<Session> all = new ArrayList<>();
    forEach(store, hash, all::add);
    // The rows are ordered by id, and the sort is stable.
    all.sort(Comparator.comparingLong(Session::lastUsedIndex));
    for (Session session : all) {
      byUse.put(session.id(), session);
      open.add(session.owner(), 1);
      count(session, 1);
    }
  }

  public boolean contains(long id) {
    return byUse.containsKey(id);
  }

  /** True unless the session shows that this sequence was never run, or was refused. */
  public boolean mayHaveApplied(Request.Once once, Store store) {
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
  public @Nullable String ownerOf(long id) {
    Session session = byUse.get(id);
    return session == null ? null : session.owner();
  }

  /** Closes those of a principal, or with an empty name those that none has used; says how many. */
  public int closeAllOf(String owner) {
    List<Session> owned =
        byUse.values().stream().filter(session -> session.owner().equals(owner)).toList();
    owned.forEach(this::remove);
    return owned.size();
  }

  /** Closes a session unless an entry after this index has used it; returns whether it did. */
  public boolean closeIfUnusedSince(long id, long index) {
    Session session = byUse.get(id);
    return session != null && session.lastUsedIndex() <= index && close(id);
  }

  /** The sessions of each principal. */
  public Shares open() {
    return open;
  }

  /** The kept answers of each principal. */
  public Shares answers() {
    return answers;
  }

  /** The same in bytes. */
  public Shares answerBytes() {
    return answerBytes;
  }

  /**
   * The session that an entry at this index uses, or null; it becomes the most recently used.
   *
   * @param caller the principal that uses it; empty if it is none
   */
  public @Nullable Session use(long id, long atIndex, String caller) {
    Session session = byUse.remove(id);
    if (session != null) {
      byUse.put(id, session);
      if (session.owner().isEmpty() && !caller.isEmpty()) {
        open.add("", -1);
        count(session, -1);
        session.use(atIndex, caller);
        open.add(caller, 1);
        count(session, 1);
      } else {
        session.use(atIndex, caller);
      }
      changed.add(session);
    }
    return session;
  }

  /** Whether the session exists, and keeps an answer below this sequence. */
  public boolean keepsAnswerBelow(long id, long sequence) {
    Session session = byUse.get(id);
    return session != null && session.keepsAnswerBelow(sequence);
  }

  /** Drops acknowledged answers of a session, if it exists. This is no use of it. */
  public void acknowledge(long id, long belowSequence) {
    Session session = byUse.get(id);
    if (session != null) {
      acknowledge(session, belowSequence);
      changed.add(session);
    }
  }

  /** Drops acknowledged answers of the session. */
  public void acknowledge(Session session, long belowSequence) {
    count(session, -1);
    session.acknowledge(belowSequence);
    count(session, 1);
  }

  /**
   * The limit for keys and values in the next answer of the session; -1 if the session must
   * acknowledge answers first.
   */
  public long roomFor(Session session) {
    if (dropsOldest() || (hasRoom(answers, session) && hasRoom(answerBytes, session))) {
      return session.answerBytes() <= bounds.sessionAnswerBytes() ? Limits.ANSWER_BYTES : -1;
    }
    return session.answers() == 0 ? Limits.SMALL_ANSWER_BYTES : -1;
  }

  private boolean hasRoom(Shares kept, Session session) {
    return kept.total() < kept.limit()
        && !(rules.get().sharesLimits() && kept.isUsedUpBy(session.owner()));
  }

  /** The answer to a sequence for which there was no room; a retry gets it too. */
  public Outcome noRoom(Session session) {
    return rules.get().answersNoRoom()
        ? new Outcome.NoRoom(
            "no room for another answer of session "
                + session.id()
                + " until earlier ones are acknowledged; acknowledge yours, and use a new sequence"
                + " number")
        : session.noRoom();
  }

  /**
   * Keeps the first answer; does nothing if the command ended its own session, or dropped its
   * answer.
   */
  public void remember(Session session, long sequence, byte[] outcome) {
    if (byUse.get(session.id()) != session || sequence < session.acknowledgedBelow()) {
      return;
    }
    count(session, -1);
    session.remember(sequence, outcome);
    count(session, 1);
    while (dropsOldest() && answerBytes.total() > bounds.totalAnswerBytes()) {
      remove(byUse.firstEntry().getValue());
    }
  }

  /** The limit of open sessions. */
  public int most() {
    return bounds.sessions();
  }

  public boolean isFull() {
    return !dropsOldest()
        && !rules.get().replacesOldSessions()
        && byUse.size() >= bounds.sessions();
  }

  /** Only a log of format 2 makes room in this way. */
  private boolean dropsOldest() {
    return bounds.rules() == Bounds.Rules.FORMAT_2;
  }

  /** Opens a session of this principal for an entry at this index; there must be room. */
  public void open(long id, long ttlMillis, long atIndex, String owner) {
    while (dropsOldest() && byUse.size() >= bounds.sessions()) {
      remove(byUse.firstEntry().getValue());
    }
    if (rules.get().replacesOldSessions() && byUse.size() >= bounds.sessions()) {
      String largest = open.largest();
      remove(
          byUse.values().stream()
              .filter(session -> session.owner().equals(largest))
              .findFirst()
              .orElseThrow());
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
    open.add(owner, 1);
    byUse.put(id, session);
    changed.add(session);
  }

  /** Closes a session; returns whether it existed. */
  public boolean close(long id) {
    Session session = byUse.get(id);
    if (session == null) {
      return false;
    }
    remove(session);
    return true;
  }

  /** Ends all sessions. */
  public void closeAll() {
    List.copyOf(byUse.values()).forEach(this::remove);
    Invariant.check(
        answers.total() == 0,
        "S2: without sessions there are no answers: %d answers of %d bytes",
        answers.total(),
        answerBytes.total());
    Invariant.check(
        answerBytes.total() == 0,
        "S2: without sessions answers take no room: %d bytes of %d answers",
        answerBytes.total(),
        answers.total());
  }

  /** All sessions, the least recently used first. */
  public List<SessionView> all() {
    List<SessionView> all = new ArrayList<>(byUse.size());
    for (Session session : byUse.values()) {
      all.add(
          new SessionView(
              session.id(),
              session.ttlMillis(),
              session.lastUsedIndex(),
              session.answers(),
              session.answerBytes(),
              session.owner()));
    }
    return all;
  }

  /** Adds what changed since the last batch, which ends at this log index. */
  public void write(Batch batch, long atIndex) {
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
  public static void addRows(Store store, StateHash hash) {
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
    answerBytes.add(session.owner(), sign * session.answerBytes());
    answers.add(session.owner(), (long) sign * session.answers());
    Invariant.check(
        answerBytes.total() >= 0,
        "S2: the bytes of all sessions' answers are never negative: %d bytes of %d answers",
        answerBytes.total(),
        answers.total());
    Invariant.check(
        answers.total() >= 0,
        "the size of all sessions' answers is never negative: %d answers of %d bytes",
        answers.total(),
        answerBytes.total());
  }

  private void remove(Session session) {
    count(session, -1);
    open.add(session.owner(), -1);
    session.forgetAll();
    byUse.remove(session.id());
    changed.remove(session);
    removed.add(session);
  }
}
