package dev.palisade.raft.replica.spi;

import dev.palisade.raft.EntryId;

/**
 * An entry for which a traced call waits.
 *
 * @param traceParent the span that the work of other replicas belongs to, as a traceparent of W3C
 *     Trace Context
 */
public record TracedEntry(EntryId entry, String traceParent) {
  /** The length of every traceparent of version 00. */
  public static final int TRACE_PARENT_LENGTH = 55;

  /**
   * Checks the length.
   *
   * @throws IllegalArgumentException if it is another one
   */
  public TracedEntry {
    if (traceParent.length() != TRACE_PARENT_LENGTH) {
      throw new IllegalArgumentException(
          "a traceparent of %d characters; expected %d"
              .formatted(traceParent.length(), TRACE_PARENT_LENGTH));
    }
  }
}
