package dev.palisade.kv.state.lock;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.fence.Protections;
import dev.palisade.kv.state.store.Rules;
import java.util.Comparator;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes room for a new fence: it forgets those that have been free the longest. Not thread-safe.
 *
 * <p>F6: a fence is forgotten only if it is minted, has no live token and no queue, and protects
 * nothing. Its tokens stay refused: at first because there is no such fence, and then because the
 * next token is a later revision.
 */
public final class FenceRoom {
  /** A search reads all fences, so it forgets a twentieth of the limit at once. */
  private static final int SEARCHES_TO_FORGET_ALL = 20;

  private static final Comparator<Free> LONGEST_FIRST =
      Comparator.comparingLong(Free::sinceRevision).thenComparing(Free::fence);

  private record Free(long sinceRevision, String fence) {}

  private final Fences fences;
  private final Protections protections;
  private final Locks locks;
  private final Supplier<Rules> rules;
  private final int atOnce;

  /**
   * All fences whose newest token has ended, and maybe others; null if there are many, or if they
   * are not known. It saves reading all fences while nearly all are held, and changes no decision.
   */
  private @Nullable TreeSet<String> ended;

  /** While {@link #ended} is known: the fences whose change can end the token of another one. */
  private final TreeSet<String> parents = new TreeSet<>();

  /** What the last search added to {@link Fences#unreleased} to get the fences in use. */
  private int correction;

  public FenceRoom(Fences fences, Protections protections, Locks locks, Supplier<Rules> rules) {
    this.fences = fences;
    this.protections = protections;
    this.locks = locks;
    this.rules = rules;
    atOnce = Math.max(1, fences.most() / SEARCHES_TO_FORGET_ALL);
    fences.watch(this::changed);
  }

  /**
   * About how many fences cannot be forgotten. Whether a parent has ended, or a released fence
   * protects a prefix, is known only as of the last search.
   */
  public int inUse() {
    return rules.get().forgetsFreeFences()
        ? Math.clamp(fences.unreleased() + (long) correction, 0, fences.count())
        : fences.count();
  }

  /** Whether {@link #make} would search. The store must then have all earlier changes. */
  public boolean searchesFor(String fence) {
    return fences.isFull() && rules.get().forgetsFreeFences() && fences.find(fence) == null;
  }

  /** Below the feature level that forgets fences: the refusal of a new one, or null. */
  public Outcome.@Nullable NoRoom refusalWithoutForgetting(String fence) {
    return fences.isFull() && !rules.get().forgetsFreeFences() && fences.find(fence) == null
        ? new Outcome.NoRoom(
            String.format(
                Locale.ROOT, "limit of %,d fences reached; reuse an existing fence", fences.most()))
        : null;
  }

  /**
   * Makes room for this fence, unless it exists. Call it after all other checks of a command.
   *
   * @return the refusal if there is none, otherwise null
   */
  public Outcome.@Nullable NoRoom make(String fence) {
    if (!searchesFor(fence)) {
      return null;
    }
    forgetSome();
    return fences.isFull()
        ? new Outcome.NoRoom(
            String.format(
                Locale.ROOT,
                "all %,d fences are held, awaited, external or protect a prefix; release some, or"
                    + " delete them with 'palisade fence delete'",
                fences.most()))
        : null;
  }

  private void forgetSome() {
    Search search = new Search(protections.fences());
    TreeSet<String> known = ended;
    ended = new TreeSet<>();
    if (known == null) {
      parents.clear();
      fences.forEach(search::look);
    } else {
      for (String fence : known) {
        FenceState state = fences.find(fence);
        if (state != null) {
          search.look(state);
        }
      }
    }
    correction = fences.count() - search.free;
    search.longest.forEach(free -> fences.forget(free.fence()));
    correction -= fences.unreleased();
  }

  private void changed(FenceState state) {
    if (ended != null && parents.contains(state.fence())) {
      ended = null;
    }
    noteEnded(state.fence());
    noteParent(state.parent());
  }

  private void noteEnded(String fence) {
    if (ended != null && ended.add(fence) && ended.size() > 2 * atOnce) {
      ended = null;
    }
  }

  private void noteParent(@Nullable Guard parent) {
    if (ended != null && parent != null && parents.add(parent.fence()) && parents.size() > atOnce) {
      ended = null;
    }
  }

  /** Selects the fences that have been free the longest. */
  private final class Search {
    private final Set<String> protecting;
    private final TreeSet<Free> longest = new TreeSet<>(LONGEST_FIRST);
    private int free;

    Search(Set<String> protecting) {
      this.protecting = protecting;
    }

    /** Keeps F6. */
    void look(FenceState state) {
      if (state.kind() == FenceKind.EXTERNAL || fences.isLive(state)) {
        noteParent(state.parent());
        return;
      }
      String fence = state.fence();
      noteEnded(fence);
      if (locks.find(fence) != null || protecting.contains(fence)) {
        return;
      }
      free++;
      // No token ends before it is minted, so most histories need not be read.
      if (longest.size() < atOnce || state.currentToken() <= longest.last().sinceRevision()) {
        longest.add(new Free(fences.lastLiveRevision(state), fence));
        if (longest.size() > atOnce) {
          longest.pollLast();
        }
      }
    }
  }
}
