package dev.palisade.kv.state.fence;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Fenced.Reason;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.NamedRows;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Manages all fences: it issues tokens, checks those of writes, and gives the evidence for a
 * refusal. Not thread-safe.
 *
 * <p>F1: the tokens of a fence only rise. F2: only the latest token of a minted fence is live, and
 * none after its release; but if several clients share the lock with this name, the token of each
 * is live. F3: a token that was not minted here is never accepted, unless the fence is external.
 * F4: no clock influences any decision. F5: a token that has a parent is live only while its parent
 * is.
 */
public final class Fences {
  /** The holder of every minted fence after a restore. */
  static final String NOBODY = "(none since the restore)";

  /** Fences whose past stays in memory, at most 20 KiB each. */
  private static final int CACHED_HISTORIES = 64;

  private final int most;
  private final FenceTable table;
  private final NamedRows<FenceHistory> histories;

  /** Live tokens below the current one, of clients that share a lock. */
  private final TreeMap<String, TreeSet<Long>> shared = new TreeMap<>();

  private Consumer<FenceState> watcher = _ -> {};

  // When the current command began.
  private long newestRevision;
  private long now;

  /** Allows at most {@code most} fences. */
  public Fences(Store store, StateHash hash, int most) {
    this.most = most;
    table = new FenceTable(store, hash);
    histories =
        new NamedRows<>(Layout.FENCE_HISTORY, new FenceHistoryRow(), CACHED_HISTORIES, store, hash);
  }

  /** Counts the fences of the store. */
  public void load() {
    table.load();
  }

  public @Nullable FenceState find(String fence) {
    return table.find(fence);
  }

  /** Begins a command; this is the newest revision before it. */
  public void begin(long revision, long hlc) {
    newestRevision = revision;
    now = hlc;
  }

  /** The limit of fences. */
  public int most() {
    return most;
  }

  public int count() {
    return table.count();
  }

  /** How many fences are external, or have a newest token that nobody has released. */
  public int unreleased() {
    return table.unreleased();
  }

  /** Reads all fences as of the last batch. */
  public void forEach(Consumer<FenceState> each) {
    table.forEach(each);
  }

  /** Passes on every fence whose tokens change, and every fence that is about to go. */
  public void watch(Consumer<FenceState> changed) {
    watcher = changed;
  }

  private void set(FenceState state) {
    table.set(state);
    watcher.accept(state);
  }

  private void changed(String fence) {
    FenceState state = table.find(fence);
    if (state != null) {
      watcher.accept(state);
    }
  }

  /** Removes a fence with its history. Its lock must have no places. */
  public void forget(String fence) {
    changed(fence);
    table.remove(fence);
    histories.remove(fence);
  }

  /** The newest revision at which a token of this fence was minted, replaced or released. */
  public long lastLiveRevision(FenceState state) {
    long last = state.currentToken();
    for (FenceHistory.Tenure tenure : past(state.fence()).tokens()) {
      last = Math.max(last, tenure.lastRevision());
    }
    return last;
  }

  /** Whether the newest token of this minted fence is live. */
  public boolean isLive(FenceState state) {
    return !state.released() && isParentLive(state);
  }

  public boolean isFull() {
    return table.count() >= most;
  }

  /** The refusal if not all of these tokens are live, otherwise null. */
  public @Nullable Fenced check(List<Guard> guards) {
    for (Guard guard : guards) {
      Fenced refusal = check(guard);
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /** The refusal with evidence if the token is not live, otherwise null. Keeps F5. */
  public @Nullable Fenced check(Guard guard) {
    FenceState state = table.find(guard.fence());
    if (state == null) {
      FenceState unknown = new FenceState(guard.fence(), FenceKind.MINTED, 0, "", 0, false);
      return new Fenced(Reason.NO_SUCH_FENCE, guard.token(), unknown);
    }
    Fenced refusal = check(guard, state);
    return refusal != null || guard.token() != state.currentToken() || isParentLive(state)
        ? refusal
        : new Fenced(Reason.PARENT_ENDED, guard.token(), state);
  }

  private boolean isParentLive(FenceState state) {
    Guard parent = state.parent();
    if (parent == null) {
      return true;
    }
    // An external fence can take the name of a parent that was forgotten.
    FenceState above = table.find(parent.fence());
    return above != null && above.kind() == FenceKind.MINTED && check(parent) == null;
  }

  private @Nullable Fenced check(Guard guard, FenceState state) {
    if (guard.token() < state.currentToken()) {
      return isShared(guard) ? null : new Fenced(Reason.STALE, guard.token(), state);
    }
    return switch (state.kind()) {
      case EXTERNAL -> null;
      case MINTED -> {
        // Keeps F3.
        if (guard.token() > state.currentToken()) {
          yield new Fenced(Reason.NEVER_MINTED, guard.token(), state);
        }
        yield state.released() ? new Fenced(Reason.RELEASED, guard.token(), state) : null;
      }
    };
  }

  /** Whether the fence has a token that would be accepted now. */
  public boolean hasLiveToken(String fence) {
    FenceState state = table.find(fence);
    return state != null
        && ((!state.released() && isParentLive(state)) || shared.containsKey(fence));
  }

  /** Why this live token cannot be the parent of the next token of a fence; null if it can. */
  public @Nullable String refusalOfParent(Guard parent, String fence) {
    int depth = 1;
    for (Guard at = parent; at != null; depth++) {
      if (at.fence().equals(fence)) {
        return String.format(
            Locale.ROOT,
            "token %d of fence '%s' ends with token %d of fence '%s', which this grant would"
                + " replace",
            parent.token(),
            parent.fence(),
            at.token(),
            fence);
      }
      FenceState state = table.find(at.fence());
      if (state != null && state.kind() == FenceKind.EXTERNAL) {
        return String.format(
            Locale.ROOT,
            "fence '%s' is external: the store does not know when its tokens end",
            at.fence());
      }
      if (depth > Limits.PARENTS) {
        return String.format(
            Locale.ROOT,
            "token %d of fence '%s' already has %d parents above it, the limit; use one of them as"
                + " the parent",
            parent.token(),
            parent.fence(),
            Limits.PARENTS);
      }
      at = state == null || state.currentToken() != at.token() ? null : state.parent();
    }
    return null;
  }

  /** Records a refusal in the history of the fence, if a token was refused. */
  public void refused(Fenced refusal) {
    if (refusal.reason() != Reason.HELD && refusal.reason() != Reason.NO_SUCH_FENCE) {
      String fence = refusal.state().fence();
      histories.set(fence, past(fence).refused(refusal, now));
    }
  }

  private FenceHistory past(String fence) {
    FenceHistory past = histories.find(fence);
    return past == null ? FenceHistory.EMPTY : past;
  }

  private void ended(String fence, long token) {
    FenceHistory before = past(fence);
    FenceHistory after = before.ended(each -> each == token, newestRevision, now);
    if (after != before) {
      histories.set(fence, after);
    }
  }

  private boolean isShared(Guard guard) {
    TreeSet<Long> tokens = shared.isEmpty() ? null : shared.get(guard.fence());
    return tokens != null && tokens.contains(guard.token());
  }

  /** Keeps the token of a client that shares a lock live, although newer ones will follow. */
  public void share(String fence, long token) {
    shared.computeIfAbsent(fence, _ -> new TreeSet<>()).add(token);
  }

  /** Releases a live token, the current one or a shared one. */
  public void release(Guard guard) {
    TreeSet<Long> tokens = shared.get(guard.fence());
    if (tokens != null && tokens.remove(guard.token())) {
      if (tokens.isEmpty()) {
        shared.remove(guard.fence());
      }
      ended(guard.fence(), guard.token());
      changed(guard.fence());
      return;
    }
    FenceState state = table.find(guard.fence());
    if (state == null || state.released() || state.currentToken() != guard.token()) {
      throw RowDamage.contradiction(
          String.format(
              Locale.ROOT,
              "token %d of fence '%s' is held, but not live",
              guard.token(),
              guard.fence()));
    }
    release(guard.fence());
  }

  /** Ends all shared tokens: only the next token will be live. */
  public void endShared(String fence) {
    shared.remove(fence);
  }

  /**
   * Checks that a fence that protects a prefix exists, since such a fence is never deleted.
   *
   * @throws StateDamagedException if it is missing
   */
  public void requireExists(String fence, byte[] prefix) {
    if (table.find(fence) == null) {
      throw RowDamage.missing("fence '" + fence + "'", "it protects prefix " + Keys.show(prefix));
    }
  }

  /** Mints {@code token}, which must be higher than all earlier ones and makes them stale. */
  public void mint(String fence, String holder, long token, long hlc) {
    mint(fence, holder, token, hlc, null);
  }

  /** As above; the token ends with its parent at the latest. */
  public void mint(String fence, String holder, long token, long hlc, @Nullable Guard parent) {
    FenceState before = table.find(fence);
    if (before != null && before.currentToken() >= token) {
      // Keeps F1. Tokens are revisions, so a token above the current revision means that the row is
      // damaged.
      throw RowDamage.contradiction(
          String.format(
              Locale.ROOT,
              "token %d of fence '%s' is beyond revision %d",
              before.currentToken(),
              fence,
              token - 1));
    }
    set(new FenceState(fence, FenceKind.MINTED, token, holder, hlc, false, parent));
    FenceHistory past =
        past(fence).ended(each -> !isShared(new Guard(fence, each)), newestRevision, hlc);
    histories.set(fence, past.minted(new FenceHistory.Tenure(token, holder, parent, hlc, 0, 0)));
  }

  /** Creates a fence without a live token, for a lock that is awaited before its first grant. */
  public void createFree(String fence, long revision, long hlc) {
    set(new FenceState(fence, FenceKind.MINTED, revision, "", hlc, true));
  }

  /** Releases the current token. Keeps F2. */
  void release(String fence) {
    FenceState state = table.find(fence);
    if (state == null) {
      throw new Invariant.Violation(
          "only a fence that exists is released, but " + fence + " does not");
    }
    Invariant.check(!state.released(), "only a live token is released");
    set(
        new FenceState(
            fence,
            state.kind(),
            state.currentToken(),
            state.holder(),
            state.sinceHlc(),
            true,
            state.parent()));
    ended(fence, state.currentToken());
  }

  /** Declares an external fence, or raises its mark. */
  public void setMark(String fence, long mark, long hlc) {
    FenceState before = table.find(fence);
    Invariant.check(
        before == null || mark >= before.currentToken(),
        () ->
            String.format(
                Locale.ROOT,
                "F1: the mark of external fence '%s' never falls, to %d",
                fence,
                mark));
    set(new FenceState(fence, FenceKind.EXTERNAL, mark, "", hlc, false));
  }

  /**
   * Begins a new epoch with this revision: all tokens minted before become stale, and the next one
   * of each fence is higher. The marks of external fences stay, because the system that issues
   * their tokens does not know of the restore.
   */
  public void endAll(long revision, long hlc) {
    shared.clear();
    List<String> minted = new ArrayList<>();
    try (Store.Cursor rows = table.all()) {
      for (; rows.valid(); rows.next()) {
        FenceState state = FenceTable.ofRow(rows.key(), rows.value());
        if (state.kind() == FenceKind.MINTED) {
          minted.add(state.fence());
        }
      }
    }
    for (String fence : minted) {
      set(new FenceState(fence, FenceKind.MINTED, revision, NOBODY, hlc, true));
    }
  }

  /** Raises the marks of external fences to the tokens of an accepted command. Keeps F1. */
  public void raiseMarks(List<Guard> guards, long hlc) {
    for (Guard guard : guards) {
      FenceState state = table.find(guard.fence());
      if (state != null
          && state.kind() == FenceKind.EXTERNAL
          && guard.token() > state.currentToken()) {
        setMark(guard.fence(), guard.token(), hlc);
      }
    }
  }

  /** About how much {@link #write} will add to the batch for the histories, which may be long. */
  public long changedBytes() {
    return histories.changedBytes();
  }

  /** Adds the changes since the last batch. */
  public void write(Batch batch) {
    table.write(batch);
    histories.write(batch);
  }
}
