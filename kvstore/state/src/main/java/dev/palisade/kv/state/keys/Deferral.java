package dev.palisade.kv.state.keys;

import java.util.List;

/**
 * Lets one query or command answer more than fits into the heap. Once its pairs exceed a size, the
 * answer leaves all of them out, and the counts of its ranges too. The caller then reads them from
 * a view, with a {@link DeferredPairs} for each of the {@link #sources}. Not thread-safe.
 */
public final class Deferral {
  /** The size for a caller that needs its answer at once. */
  public static final int NEVER = 0;

  /** The size for a caller that wants the view, however short the answer is. */
  public static final int ALWAYS = 1;

  /** It never changes, so all commands share it. */
  private static final Deferral NONE = new Deferral(NEVER);

  private final int inlineBytes;
  private boolean isDeferred;
  private List<PairSource> sources = List.of();

  /** The answer itself has pairs up to this size. */
  public Deferral(int inlineBytes) {
    this.inlineBytes = inlineBytes;
    isDeferred = inlineBytes == ALWAYS;
  }

  public static Deferral never() {
    return NONE;
  }

  public boolean isDeferred() {
    return isDeferred;
  }

  /**
   * One for each get, each range and each write with previous values, in the order of the steps.
   */
  public List<PairSource> sources() {
    return sources;
  }

  /** The answer is complete, and its pairs are at these places. */
  public void leftOut(List<PairSource> all) {
    sources = List.copyOf(all);
  }

  boolean isAllowed() {
    return inlineBytes != NEVER;
  }

  /** The answer would grow to this size; returns whether it is deferred instead. */
  boolean defersAt(long bytes) {
    if (isAllowed() && bytes > inlineBytes) {
      isDeferred = true;
    }
    return isDeferred;
  }
}
