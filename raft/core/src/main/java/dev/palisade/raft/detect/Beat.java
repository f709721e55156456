package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A message between detectors. Each node sends one to each other node of its group five times a
 * second. Gaps in the numbers show losses in one direction, the times show delays and clocks, and
 * the reports carry what others observe.
 *
 * @param run identifies the sender's process; its monotonic clock and numbers start again with it
 * @param number rises by one with each beat to the same receiver, sent or dropped
 * @param sentNanos by the sender's monotonic clock
 * @param sentWallMillis by the sender's wall clock
 * @param echo the last beat that the sender got from the receiver; null if none yet
 * @param known the version of the newest report that the sender has of each observer
 * @param reports those that the receiver seems to lack; at most {@link #MOST_REPORTS}
 * @param probes the messages of {@link Swim}; at most {@link #MOST_PROBES}
 */
public record Beat(
    long run,
    long number,
    long sentNanos,
    long sentWallMillis,
    @Nullable Echo echo,
    SortedMap<NodeId, Long> known,
    List<Report> reports,
    List<SwimMessage> probes) {
  /** The limit for probes in a beat. */
  public static final int MOST_PROBES = 16;

  /** The limit for reports in a beat. */
  public static final int MOST_REPORTS = 16;

  /** One for a member of another group. It has the number 0, and nothing but probes. */
  static Beat of(List<SwimMessage> probes) {
    return new Beat(0, 0, 0, 0, null, new TreeMap<>(), List.of(), probes);
  }

  /**
   * The four times of a round trip, together with the beat that carries them.
   *
   * @param run of the process that sent the echoed beat
   * @param sentNanos when it was sent, by its sender's monotonic clock
   * @param sentWallMillis by its sender's wall clock
   * @param receivedNanos when it arrived, by its receiver's monotonic clock
   * @param receivedWallMillis by its receiver's wall clock
   */
  public record Echo(
      long run, long sentNanos, long sentWallMillis, long receivedNanos, long receivedWallMillis) {}
}
