package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.Entry;
import java.util.TreeMap;

/** Keeps {@link Oracle#ARCHIVED_TOKENS} across a return of older folders. Not thread-safe. */
public final class ArchivedTokens {
  /** The timestamp of each entry, by its index. */
  private final TreeMap<Long, Long> past = new TreeMap<>();

  /** The index of the entry that granted each token. */
  private final TreeMap<Long, Long> grants = new TreeMap<>();

  private boolean hasGoneBack;
  private boolean hasLeftThePast;
  private boolean isExcused;
  private long granted;

  /** The folders go back in time, while the archive ends with this entry. */
  public void wentBack(long archivedIndex) {
    hasGoneBack = true;
    past.tailMap(archivedIndex, false).clear();
    grants.values().removeIf(index -> index > archivedIndex);
  }

  /** Sets whether the nodes may not have seen the archive yet. */
  public void excuse(boolean now) {
    isExcused = now;
  }

  /** How many tokens were granted. */
  public long granted() {
    return granted;
  }

  /** The first replica has applied this entry. */
  public void applied(Entry entry, Outcome outcome) {
    long index = entry.id().index();
    if (!hasGoneBack) {
      past.put(index, entry.hlc());
    }
    hasLeftThePast |= past.getOrDefault(index, entry.hlc()) != entry.hlc();
    if (!(outcome instanceof Outcome.Granted(var token, _, _))) {
      return;
    }
    granted++;
    if (!hasGoneBack) {
      grants.put(token, index);
    } else if (hasLeftThePast && !isExcused) {
      throw new Violation(
          Oracle.ARCHIVED_TOKENS,
          grants.containsKey(token)
              ? "entry %s grants token %d, which the archive's entry %d has granted"
                  .formatted(entry.id(), token, grants.get(token))
              : "entry %s grants token %d in a cluster that lacks writes of its archive"
                  .formatted(entry.id(), token));
    }
  }
}
