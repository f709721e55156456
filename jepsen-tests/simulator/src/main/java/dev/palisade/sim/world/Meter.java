package dev.palisade.sim.world;

/** Adds up the time that a thread owes for its rows and bytes. Not thread-safe. */
final class Meter {
  private final World world;
  private long owedNanos;

  Meter(World world) {
    this.world = world;
  }

  void add(long read, long written, long bytes) {
    CostModel.Rows costs = world.costs().rows();
    owedNanos += costs.of(read, written, 0) + bytes * costs.byteNanos();
  }

  /** The time since the last call, which the caller must let pass. */
  long take() {
    long owed = owedNanos;
    owedNanos = 0;
    return owed;
  }
}
