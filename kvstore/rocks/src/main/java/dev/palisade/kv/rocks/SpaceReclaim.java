package dev.palisade.kv.rocks;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes RocksDB rewrite its files without the deleted rows. By itself it does so only when new
 * files arrive, and none arrive at a node that refuses new data.
 *
 * <p>A pass goes through the keys in pieces of about one file, because the disk must hold the old
 * and the new files of a piece. The newest snapshot links to the old files, so a pass has several
 * rounds, and a snapshot after each frees them. One thread runs the rounds; any thread may wish.
 */
final class SpaceReclaim {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.state");

  /** A node that stops waits for the end of a round. */
  private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** For the log and the memtables, which grow meanwhile. */
  private static final long MOST_MARGIN_BYTES = 128L << 20;

  private final RocksDB db;
  private final TableFiles files;
  private final BlobGarbage garbage;
  private final long writeBufferBytes;
  private final AtomicBoolean isWished = new AtomicBoolean();
  private final AtomicLong pieces = new AtomicLong();

  /** Whether the pass that is under way is no longer needed. */
  private volatile boolean isCancelled;

  /** Where the next piece begins; null between two passes. */
  private volatile byte @Nullable [] next;

  /** Whether the last round had no room for its first piece. */
  private boolean wasStuck;

  /** Whether the pass has ended in the tables, and goes on in the blob files. */
  private volatile boolean isCollecting;

  private boolean hadNoBatch;

  /** The blob files that it found then. Clients may make garbage in newer ones for ever. */
  private Set<String> blobFiles = Set.of();

  SpaceReclaim(RocksDB db, TableFiles files, BlobGarbage garbage, long writeBufferBytes) {
    this.writeBufferBytes = writeBufferBytes;
    this.garbage = garbage;
    this.db = db;
    this.files = files;
  }

  /** Asks for a pass, after the one that is under way. */
  void wish() {
    isWished.set(true);
  }

  /** Ends the pass before its next round, which would delay writes. */
  void cancel() {
    isWished.set(false);
    isCancelled = true;
  }

  /** Whether another round has work. */
  boolean isUnderWay() {
    return isWished.get() || ((next != null || isCollecting) && !isCancelled);
  }

  /**
   * Runs a round, if one has work.
   *
   * @param freeBytes of the disk; a piece leaves at least half of them, or 128 MiB
   */
  void round(LongSupplier freeBytes) throws RocksDBException {
    if (isCancelled) {
      isCancelled = false;
      isCollecting = false;
      next = null;
    }
    if (next == null && isWished.getAndSet(false)) {
      next = new byte[0];
    }
    long began = System.nanoTime();
    for (byte[] from = next; from != null && System.nanoTime() - began < ROUND_NANOS; from = next) {
      List<LiveFileMetaData> all = db.getLiveFilesMetaData();
      byte[] last = endOfPiece(all, from);
      long piece = bytesOfPiece(all, from, last);
      long needed = piece + Math.min(piece, MOST_MARGIN_BYTES);
      long free = freeBytes.getAsLong();
      if (needed > free) {
        stuck(needed, free);
        return;
      }
      if (!rewrite(all, from, last)) {
        stuck(2 * piece + writeBufferBytes, freeBytes.getAsLong()); // What RocksDB asks for now.
        return;
      }
      next = last == null ? null : Arrays.copyOf(last, last.length + 1);
      wasStuck = false;
      isCollecting = true;
      hadNoBatch = false;
      blobFiles = Set.copyOf(garbage.oldestFirst());
    }
    if (isCollecting && Collections.disjoint(blobFiles, garbage.oldestFirst())) {
      isCollecting = false;
    }
    if (next == null && isCollecting) {
      boolean hasBatch = garbage.collect(BlobGarbage.Need.URGENT, freeBytes.getAsLong());
      // The snapshot after this round may free the room for one.
      isCollecting = hasBatch || (!hadNoBatch && garbage.isWorthIt(BlobGarbage.Need.URGENT));
      hadNoBatch = !hasBatch;
    }
  }

  /** Returns false if RocksDB lacks the room for it. */
  private boolean rewrite(List<LiveFileMetaData> all, byte[] from, byte @Nullable [] last)
      throws RocksDBException {
    pieces.incrementAndGet();
    int deepest = deepestLevel(all);
    // The deepest level has deletions only where a reader has kept the deleted rows through a
    // merge.
    boolean wasHeld =
        all.stream()
            .anyMatch(
                file ->
                    file.level() == deepest
                        && file.numDeletions() > 0
                        && overlaps(file, from, last));
    byte[] first = from.length == 0 ? null : from;
    try (CompactRangeOptions options = new CompactRangeOptions()) {
      if (wasHeld) {
        options.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
      }
      files.between(() -> db.compactRange(db.getDefaultColumnFamily(), first, last, options));
      return true;
    } catch (RocksDBException failure) {
      if (isRefusal(failure) || SystemErrors.isNoSpace(failure)) {
        return false;
      }
      throw failure;
    }
  }

  /**
   * After a merge has found no space, RocksDB refuses those that might not fit. Java has no name
   * for that status, {@code CompactionTooLarge}.
   */
  private static boolean isRefusal(RocksDBException failure) {
    return failure.getStatus() instanceof Status status
        && status.getCode() == Status.Code.Undefined;
  }

  /** How many pieces it has begun to rewrite. */
  long pieces() {
    return pieces.get();
  }

  private static int deepestLevel(List<LiveFileMetaData> all) {
    return all.stream().mapToInt(LiveFileMetaData::level).max().orElse(0);
  }

  /** The snapshot after this round may free enough; if it does not, the pass ends. */
  private void stuck(long neededBytes, long freeBytes) {
    if (wasStuck) {
      warnOfRoom(neededBytes, freeBytes);
      next = null;
    }
    wasStuck = !wasStuck;
  }

  static void warnOfRoom(long neededBytes, long freeBytes) {
    LOG.warn(
        "cannot free the space of deleted data: that needs {} free bytes, and the disk has {}",
        neededBytes,
        freeBytes);
  }

  /** The last key of the next file in the deepest level; null for the last piece. */
  private static byte @Nullable [] endOfPiece(List<LiveFileMetaData> all, byte[] from) {
    int deepest = deepestLevel(all);
    return all.stream()
        .filter(file -> file.level() == deepest && deepest > 0)
        .map(LiveFileMetaData::largestKey)
        .filter(key -> Arrays.compareUnsigned(key, from) >= 0)
        .min(Arrays::compareUnsigned)
        .orElse(null);
  }

  /**
   * At most how much RocksDB writes for a piece: it merges the piece's files of each level with all
   * files of the next level that they overlap.
   */
  private static long bytesOfPiece(
      List<LiveFileMetaData> all, byte[] from, byte @Nullable [] last) {
    List<List<LiveFileMetaData>> levels =
        List.copyOf(
            all.stream()
                .collect(
                    Collectors.groupingBy(
                        LiveFileMetaData::level, TreeMap::new, Collectors.toList()))
                .values());
    long bytes = 0;
    for (int i = 0; i < levels.size(); i++) {
      List<LiveFileMetaData> inPiece =
          levels.get(i).stream().filter(file -> overlaps(file, from, last)).toList();
      List<LiveFileMetaData> below = i + 1 < levels.size() ? levels.get(i + 1) : List.of();
      bytes +=
          Stream.concat(
                  inPiece.stream(),
                  below.stream()
                      .filter(
                          file ->
                              inPiece.stream()
                                  .anyMatch(
                                      above ->
                                          overlaps(file, above.smallestKey(), above.largestKey()))))
              .mapToLong(LiveFileMetaData::size)
              .sum();
    }
    return bytes;
  }

  private static boolean overlaps(LiveFileMetaData file, byte[] from, byte @Nullable [] last) {
    return Arrays.compareUnsigned(file.largestKey(), from) >= 0
        && (last == null || Arrays.compareUnsigned(file.smallestKey(), last) <= 0);
  }
}
