package dev.palisade.client;

import java.util.List;
import java.util.Optional;

/**
 * Where the newest terms of a history began. A copy of a cluster elects its own leader, so its
 * terms differ from then on.
 *
 * @param starts the oldest first
 * @param lastIndex the last entry of the history
 */
public record Terms(List<Start> starts, long lastIndex) {
  /** The first entry of a term. */
  public record Start(long term, long index, Hlc hlc) {}

  public Terms {
    starts = List.copyOf(starts);
  }

  /** Whether the two histories are known to have different entries at one index. */
  public boolean contradict(Terms other) {
    long index = Math.min(lastIndex, other.lastIndex);
    Optional<Start> own = startOf(index);
    Optional<Start> theirs = other.startOf(index);
    return own.isPresent() && theirs.isPresent() && !own.equals(theirs);
  }

  private Optional<Start> startOf(long index) {
    return starts.stream().filter(start -> start.index <= index).reduce((earlier, later) -> later);
  }
}
