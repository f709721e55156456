package dev.palisade.kv.edge.watch;

/**
 * The sizes in which watches get changes. All follow that of a piece, so with tiny pieces short
 * revisions take the paths of wide ones. The figures below are for pieces of 256 KiB.
 *
 * @param pieceBytes a fragment ends once its changes take this much heap
 */
record WatchSizes(int pieceBytes) {
  /** The heap for what one read returns: 1 MiB. */
  long readBytes() {
    return 4L * pieceBytes;
  }

  /** How much a scan passes before other reads get their turn: 4 MiB. */
  long stepBytes() {
    return 16L * pieceBytes;
  }

  /**
   * Whether these events of a revision leave at once: a good 10,000, of 8 MiB. Over HTTP/1 they are
   * then one chunk, and some clients parse each chunk by itself.
   */
  boolean isShort(int events, long messageBytes) {
    return events == 1 || (events <= pieceBytes / 24 && messageBytes <= 32L * pieceBytes);
  }
}
