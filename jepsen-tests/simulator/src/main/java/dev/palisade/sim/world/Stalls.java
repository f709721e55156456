package dev.palisade.sim.world;

import dev.palisade.raft.NodeId;

/** Pauses of a node's process, or of parts of it. Not thread-safe. */
public final class Stalls {
  /** Pauses may end early, so this is how often their end is checked. */
  static final long LOOK_AGAIN_NANOS = 20_000_000;

  private final World world;
  private final NodeId id;
  private final SimClock clock;
  private long pausedUntilNanos;
  private long applierHeldUntilNanos;
  private boolean isFrozen;

  /** Whether the process exchanges heartbeats with its peers, and nothing else. */
  private boolean isHollow;

  /** Whether the thread that serves clients hangs. */
  private boolean ignoresClients;

  private long entriesDelayNanos;

  Stalls(World world, NodeId id, SimClock clock) {
    this.world = world;
    this.id = id;
    this.clock = clock;
  }

  /** Pauses the process. */
  public void pause(long nanos) {
    world.trace().note(id + " is paused");
    pausedUntilNanos = Math.max(pausedUntilNanos, world.scheduler().nowNanos() + nanos);
  }

  /** If the process is paused now, it never continues. */
  public void freezeIfPaused() {
    isFrozen = pausedNanos() > 0;
  }

  public boolean isFrozen() {
    return isFrozen;
  }

  /** Suspends the machine: its processes and its monotonic clock stop. */
  public void suspend(long nanos) {
    pause(nanos);
    long monotonicNanos = clock.monotonicNanos();
    // The clock continues before any process reads it.
    world.scheduler().after(nanos - 1, () -> resumeFrom(monotonicNanos));
  }

  /** To its process, the wall clock has jumped, so it falls back to the majority's time. */
  private void resumeFrom(long monotonicNanos) {
    SimProcess process = world.node(id).process();
    if (process == null) {
      clock.resumeFrom(monotonicNanos);
    } else {
      process.mayStepClockBack(() -> clock.resumeFrom(monotonicNanos));
    }
  }

  /** The storage engine hangs, while the rest of the process continues. */
  public void holdApplier(long nanos) {
    world.trace().note("the applier of " + id + " hangs");
    applierHeldUntilNanos = world.scheduler().nowNanos() + nanos;
  }

  /** Sets whether the process exchanges only heartbeats with its peers. */
  public void hollow(boolean now) {
    isHollow = now;
  }

  /** Sets whether the thread that serves clients hangs, while the replica works. */
  public void ignoreClients(boolean now) {
    ignoresClients = now;
  }

  boolean ignoresClients() {
    return ignoresClients;
  }

  /** Entries take this much longer to reach the process than heartbeats; 0 ends it. */
  public void delayEntries(long nanos) {
    entriesDelayNanos = nanos;
  }

  long entriesDelayNanos() {
    return entriesDelayNanos;
  }

  boolean isHollow() {
    return isHollow;
  }

  /** For how long the process stays paused; 0 or less if it is not paused. */
  long pausedNanos() {
    return pausedUntilNanos - world.scheduler().nowNanos();
  }

  /** For how long its storage engine still hangs; 0 or less if it does not. */
  long applierHeldNanos() {
    return applierHeldUntilNanos - world.scheduler().nowNanos();
  }

  void processEnded() {
    pausedUntilNanos = 0;
  }

  /** Ends all pauses. */
  public void end() {
    pausedUntilNanos = 0;
    applierHeldUntilNanos = 0;
    isHollow = false;
    ignoresClients = false;
    entriesDelayNanos = 0;
  }
}
