package dev.palisade.raft.log;

import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.log.format.SegmentHeader;

/**
 * The options for opening a log.
 *
 * @param segmentBytes size of a segment file; short entries get a smaller one, and a larger record
 *     a larger one
 * @param tailCacheBytes how many bytes of the newest records stay in memory; records that are not
 *     durable always stay
 * @param saltSeed any number that clients of the cluster cannot know: marks contain it, so that no
 *     payload can look like one
 * @param whenEmpty what to do if there is no log
 */
public record WalOptions(
    LogIdentity identity,
    int segmentBytes,
    long tailCacheBytes,
    long saltSeed,
    WhenEmpty whenEmpty) {
  /** What an empty directory means. */
  public enum WhenEmpty {
    /** The replica is new: create a log. */
    BEGIN,
    /** The replica has run before: its log is missing, and it must not vote again. */
    REFUSE
  }

  /** 64 MiB. */
  public static final int DEFAULT_SEGMENT_BYTES = 64 << 20;

  /** 4 MiB. */
  public static final long DEFAULT_TAIL_CACHE_BYTES = 4L << 20;

  private static final int MIN_SEGMENT_BYTES = 2 * SegmentHeader.BLOCK_BYTES;
  private static final int MAX_SEGMENT_BYTES = 1 << 30;

  public WalOptions {
    if (segmentBytes < MIN_SEGMENT_BYTES
        || segmentBytes > MAX_SEGMENT_BYTES
        || segmentBytes % SegmentHeader.BLOCK_BYTES != 0) {
      throw new IllegalArgumentException(
          "segment size must be a multiple of %,d from %,d to %,d bytes, was %,d"
              .formatted(
                  SegmentHeader.BLOCK_BYTES, MIN_SEGMENT_BYTES, MAX_SEGMENT_BYTES, segmentBytes));
    }
    if (tailCacheBytes < 0) {
      throw new IllegalArgumentException("negative tail cache of " + tailCacheBytes + " bytes");
    }
  }

  /** Options that create a log in an empty directory. */
  public WalOptions(LogIdentity identity, int segmentBytes, long tailCacheBytes, long saltSeed) {
    this(identity, segmentBytes, tailCacheBytes, saltSeed, WhenEmpty.BEGIN);
  }

  public static WalOptions ofDefaults(LogIdentity identity, long saltSeed) {
    return new WalOptions(identity, DEFAULT_SEGMENT_BYTES, DEFAULT_TAIL_CACHE_BYTES, saltSeed);
  }

  /** The same, for a replica that already had a log. */
  public WalOptions forExistingLog() {
    return new WalOptions(identity, segmentBytes, tailCacheBytes, saltSeed, WhenEmpty.REFUSE);
  }
}
