package dev.palisade.sim.memory;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import dev.palisade.sim.world.Settings;

/**
 * The memory plan of the smallest node, divided so that a short run can exceed it many times.
 * {@code SimulatedDefaultsTest} compares it with the plan of a server.
 */
public final class SmallNode {
  public static final int DIVISOR = 8;
  public static final int CALLS = 2_048 / DIVISOR;
  public static final long IN_FLIGHT_OPERATIONS = 4_000 / DIVISOR;
  public static final long IN_FLIGHT_BYTES = (8 << 20) / DIVISOR;
  public static final long OPEN_REQUEST_BYTES = (7 << 20) / DIVISOR;
  public static final long ANSWER_BYTES = (18 << 20) / DIVISOR;

  /** Frames of other nodes, and what waits for a follower or for a follower's disk. */
  public static final long FORWARDED_BYTES = (14 << 20) / DIVISOR;

  public static final int PIECE_BYTES = ClientLimits.STANDARD.longAnswers().pieceBytes() / DIVISOR;

  private static final long RECORD_BYTES = WalOptions.DEFAULT_TAIL_CACHE_BYTES / DIVISOR;

  private SmallNode() {}

  /** The budgets that this crowd can use; one that only lists has no large requests. */
  static long plannedBytes(Crowd crowd, int nodes) {
    long bytes = 3_500L * CALLS + 250 * IN_FLIGHT_OPERATIONS + RECORD_BYTES;
    bytes += crowd.lists() ? ANSWER_BYTES : 0;
    if (crowd.onlyLists()) {
      return bytes + (nodes > 1 ? FORWARDED_BYTES : 0);
    }
    return bytes + IN_FLIGHT_BYTES + OPEN_REQUEST_BYTES + FORWARDED_BYTES;
  }

  public static Settings cluster(int nodes) {
    CoreConfig.Limits usual = CoreConfig.Limits.DEFAULT;
    return new Settings(
        nodes,
        0,
        1 << 20,
        RECORD_BYTES,
        0.001,
        0,
        0,
        SnapshotOptions.DEFAULT,
        Long.MAX_VALUE,
        0,
        300_000,
        new CoreConfig.Limits(
            usual.appendBytes() / DIVISOR,
            usual.appendEntries() / DIVISOR,
            usual.inflightBytes() / DIVISOR,
            usual.inflightEntries() / DIVISOR,
            usual.unappliedBytes() / DIVISOR),
        0,
        0,
        true,
        DetectorSettings.DEFAULT,
        1);
  }

  public static EdgeSettings edge(EdgeSettings usual) {
    return new EdgeSettings(
        new EdgeSettings.Most(IN_FLIGHT_OPERATIONS, IN_FLIGHT_BYTES),
        usual.waiting(),
        ANSWER_BYTES,
        usual.maxClockOffsetMillis(),
        usual.keepRevisions(),
        usual.keepSeconds(),
        usual.keepsSum(),
        usual.limits());
  }
}
