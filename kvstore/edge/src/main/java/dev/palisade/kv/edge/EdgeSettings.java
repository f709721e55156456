package dev.palisade.kv.edge;

import dev.palisade.kv.edge.admission.ClientLimits;

/**
 * The memory limits of a node, the largest clock offset, and how much history to keep.
 *
 * @param inFlight operations that are in flight, apart from waiting calls
 * @param waiting calls that wait for a change of a lock
 * @param keepRevisions how many of the newest revisions stay readable; 0 for all
 * @param keepSeconds revisions that are younger stay readable too, while there is room; or {@link
 *     #KEEP_ALL}
 * @param keepsSum whether {@code keepRevisions} counts only the revisions that are older
 */
public record EdgeSettings(
    Most inFlight,
    Most waiting,
    long maxAnswerBytes,
    long maxClockOffsetMillis,
    long keepRevisions,
    long keepSeconds,
    boolean keepsSum,
    ClientLimits limits) {

  /** As {@code keepSeconds}: revisions of any age stay, while every node has room. */
  public static final long KEEP_ALL = -1;

  /** The default of {@code keepSeconds}. Kubernetes needs ten minutes of history. */
  public static final long DEFAULT_KEEP_SECONDS = 600;

  public EdgeSettings with(ClientLimits other) {
    return new EdgeSettings(
        inFlight,
        waiting,
        maxAnswerBytes,
        maxClockOffsetMillis,
        keepRevisions,
        keepSeconds,
        keepsSum,
        other);
  }

  /** How many operations there may be at once, and their size. */
  public record Most(long operations, long bytes) {}
}
