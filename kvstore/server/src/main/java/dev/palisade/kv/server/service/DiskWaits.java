package dev.palisade.kv.server.service;

/**
 * Notices that gets keep the applier waiting for the disk. Only their time shows that, because the
 * page cache is the kernel's. Not thread-safe.
 */
final class DiskWaits {
  /** For a shorter wait, another thread costs as much as it gains. */
  private static final long SLOW_NANOS = 250_000;

  private static final int SAMPLE = 32;

  /** After this, the applier tries again. */
  private static final long LASTING_NANOS = 500_000_000;

  private int gets;
  private int slowGets;
  private long spentNanos;
  private long sampleBeganNanos;
  private long judgedNanos;
  private boolean wereLong;

  boolean areLong(long nowNanos) {
    return wereLong && nowNanos - judgedNanos < LASTING_NANOS;
  }

  /**
   * The applier has read a key. One pause of the process must not count, nor gets that are rare.
   */
  void observe(long beganNanos, long endedNanos) {
    if (gets++ == 0) {
      sampleBeganNanos = beganNanos;
    }
    spentNanos += endedNanos - beganNanos;
    slowGets += endedNanos - beganNanos >= SLOW_NANOS ? 1 : 0;
    if (gets == SAMPLE) {
      wereLong = 4 * slowGets >= SAMPLE && 2 * spentNanos >= endedNanos - sampleBeganNanos;
      judgedNanos = endedNanos;
      gets = 0;
      slowGets = 0;
      spentNanos = 0;
    }
  }
}
