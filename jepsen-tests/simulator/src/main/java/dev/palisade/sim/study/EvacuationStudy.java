package dev.palisade.sim.study;

import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.sim.client.OutcomeCounts;
import dev.palisade.sim.client.SimClient;
import dev.palisade.sim.fault.GrayFault;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Settings;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a leader that fails partially keeps leading, with and without evacuation. The
 * same seeds give the same figures. Not thread-safe.
 */
public final class EvacuationStudy {
  private static final long SECOND = 1_000_000_000L;

  /** A new leader does not hand over for a minute. */
  private static final long BEFORE_NANOS = 65 * SECOND;

  private static final long WATCHED_NANOS = 30 * SECOND;
  private static final long STEP_NANOS = SECOND / 20;

  /** How the leader fails. */
  public enum Failure {
    STALLED_DISK("its disk hangs"),
    SLOW_DISK("each write takes 100 ms longer"),
    SLOW_PROCESSOR("each turn of the process begins 40 ms late"),
    LOSSY_NETWORK("30 % of its messages are lost");

    private final String sentence;

    Failure(String sentence) {
      this.sentence = sentence;
    }

    /** What happens, in words. */
    public String sentence() {
      return sentence;
    }
  }

  /**
   * How long failing leaders stayed leaders.
   *
   * @param stayedNanos the times of those that were replaced, ascending
   * @param trials the number of all trials, including those in which the leader stayed for the
   *     whole 30 seconds
   */
  public record Stay(List<Long> stayedNanos, int trials) {
    /** For example {@code 97 of 100, half within 0.6 s, 99 % within 2.1 s}. */
    @Override
    public String toString() {
      if (stayedNanos.isEmpty()) {
        return "0 of " + trials;
      }
      return String.format(
          Locale.ROOT,
          "%d of %d, half within %.1f s, 99 %% within %.1f s",
          stayedNanos.size(),
          trials,
          secondsAt(0.5),
          secondsAt(0.99));
    }

    private double secondsAt(double share) {
      return stayedNanos.get((int) Math.min(stayedNanos.size() - 1.0, share * stayedNanos.size()))
          / 1e9;
    }
  }

  private EvacuationStudy() {}

  /**
   * Runs the seeds [from, toExclusive) with three nodes.
   *
   * @param evacuates whether leaders may hand over
   */
  public static Stay run(Failure failure, boolean evacuates, long from, long toExclusive) {
    List<Long> stayed = new ArrayList<>();
    for (long seed = from; seed < toExclusive; seed++) {
      Long nanos = trial(failure, evacuates, seed);
      if (nanos != null) {
        stayed.add(nanos);
      }
    }
    return new Stay(stayed.stream().sorted().toList(), (int) (toExclusive - from));
  }

  /** How long the leader stayed; null if it was not replaced. */
  private static @Nullable Long trial(Failure failure, boolean evacuates, long seed) {
    DetectorSettings detectors = new DetectorSettings(8, 500, evacuates);
    Settings settings =
        Settings.of(Rng.of(seed, "evacuation"), 0, 0).forDetection(3, 0, detectors, 2);
    World world = new World(seed, settings, ServerSettings.DEFAULT, null);
    world.nodes().forEach(SimNode::join);
    for (int i = 1; i <= 2; i++) {
      new SimClient(world, i, SECOND / 10, new OutcomeCounts()).start(1);
    }
    world.scheduler().runUntil(BEFORE_NANOS);
    SimNode leader = world.leader();
    if (leader == null) {
      return null;
    }
    begin(failure, world, leader, seed);
    while (world.scheduler().nowNanos() < BEFORE_NANOS + WATCHED_NANOS) {
      world.scheduler().runUntil(world.scheduler().nowNanos() + STEP_NANOS);
      SimNode now = world.leader();
      if (now != null && now != leader) {
        return world.scheduler().nowNanos() - BEFORE_NANOS;
      }
    }
    return null;
  }

  private static void begin(Failure failure, World world, SimNode leader, long seed) {
    GrayFault.Kind kind =
        switch (failure) {
          case STALLED_DISK -> null;
          case SLOW_DISK -> GrayFault.Kind.SLOW_DISK;
          case SLOW_PROCESSOR -> GrayFault.Kind.SLOW_PROCESSOR;
          case LOSSY_NETWORK -> GrayFault.Kind.LOSSY_NETWORK;
        };
    if (kind == null) {
      leader.hardware().stallDisk(WATCHED_NANOS);
    } else {
      new GrayFault(world, kind, leader, leader.id(), Rng.of(seed, "failure")).begin();
    }
  }
}
