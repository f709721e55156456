package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.keys.Revision;
import dev.palisade.proto.kv.WatchEvent;
import java.util.List;

/** Where in a wide revision the changes for one interest are, and how long their events are. */
final class Extent {
  private final Interest interest;
  private final List<EventEncoding> encodings;
  private final long[] eventBytes;
  private final int from;
  private int toExclusive;
  private int events;
  private long previousBytes;

  /** Changes from this one on come without their previous versions. */
  private int previousToExclusive;

  /** Begins at this sub-number, and measures in these encodings. */
  Extent(Interest interest, int from, List<EventEncoding> encodings) {
    this.interest = interest;
    this.from = from;
    this.encodings = encodings;
    eventBytes = new long[encodings.size()];
  }

  /** Whether the change that is added next must have its previous version. */
  boolean wantsNextPrevious() {
    return previousBytes < interest.mostPreviousBytes();
  }

  void add(int sub, Revision.Change change) {
    toExclusive = sub + 1;
    events++;
    if (wantsNextPrevious()) {
      previousToExclusive = toExclusive;
      previousBytes += WireWatches.previousBytes(change);
    }
    WatchEvent event = eventOf(sub, change);
    for (int i = 0; i < eventBytes.length; i++) {
      eventBytes[i] += encodings.get(i).bytesOf().applyAsInt(event);
    }
  }

  Interest interest() {
    return interest;
  }

  int from() {
    return from;
  }

  int toExclusive() {
    return toExclusive;
  }

  int events() {
    return events;
  }

  long bytesIn(EventEncoding encoding) {
    return eventBytes[encodings.indexOf(encoding)];
  }

  boolean hasPrevious(int sub) {
    return sub < previousToExclusive;
  }

  /** The event of a change, exactly as it was measured. */
  WatchEvent eventOf(int sub, Revision.Change change) {
    return WireWatches.event(change, interest, hasPrevious(sub));
  }
}
