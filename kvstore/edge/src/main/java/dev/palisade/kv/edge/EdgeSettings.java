package dev.palisade.kv.edge;

/**
 * The memory limits of a node, the largest clock offset, and how much history to keep.
 *
 * @param inFlight operations that are in flight, apart from waiting calls
 * @param waiting calls that wait for a change of a lock
 * @param keepRevisions how many of the newest revisions stay readable; 0 for all
 * @param keepSeconds revisions that are younger stay readable too, while there is room
 */
public record EdgeSettings(
    Most inFlight,
    Most waiting,
    long maxAnswerBytes,
    long maxClockOffsetMillis,
    long keepRevisions,
    long keepSeconds) {
  /** Without a least age for the history. */
  public EdgeSettings(
      Most inFlight,
      Most waiting,
      long maxAnswerBytes,
      long maxClockOffsetMillis,
      long keepRevisions) {
    this(inFlight, waiting, maxAnswerBytes, maxClockOffsetMillis, keepRevisions, 0);
  }

  /** How many operations there may be at once, and their size. */
  public record Most(long operations, long bytes) {}
}
