package dev.palisade.kv.console;

import dev.palisade.proto.kv.NodeFigures;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The counts of one node's operations in the last minutes, so that a chart is full when it opens.
 * It gets a reading about once a second. Thread-safe.
 */
public final class RecentFigures {
  /** A little more than the console's charts show. */
  static final int MOST = 150;

  private final ArrayDeque<NodeFigures> readings = new ArrayDeque<>();

  /**
   * Keeps the counts of this reading. It replaces those that are not older: they were sent again,
   * or the clock was set back.
   */
  public synchronized void add(NodeFigures reading) {
    while (!readings.isEmpty() && readings.getLast().getAtMillis() >= reading.getAtMillis()) {
      readings.removeLast();
    }
    if (readings.size() == MOST) {
      readings.removeFirst();
    }
    readings.addLast(
        NodeFigures.newBuilder()
            .setAtMillis(reading.getAtMillis())
            .setPuts(reading.getPuts())
            .setGets(reading.getGets())
            .setOperations(reading.getOperations())
            .setFailures(reading.getFailures())
            .setOverloaded(reading.getOverloaded())
            .setWrites(reading.getWrites())
            .setReads(reading.getReads())
            .build());
  }

  /** The oldest first. */
  public synchronized List<NodeFigures> all() {
    return List.copyOf(readings);
  }
}
