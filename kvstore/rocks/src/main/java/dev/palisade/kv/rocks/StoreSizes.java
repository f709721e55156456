package dev.palisade.kv.rocks;

/**
 * How much memory a store uses.
 *
 * @param memtableBytes of each of two tables in the heap; with small values, 12 MiB are about
 *     30,000 puts
 * @param blockCacheBytes outside the heap
 * @param openFiles a store with more files opens the others for each read
 */
public record StoreSizes(int memtableBytes, long blockCacheBytes, int openFiles) {
  public static final int LEAST_OPEN_FILES = 512;

  /** Those of a node of 640 MiB, and of tools. */
  public static final StoreSizes STANDARD = new StoreSizes(12 << 20, 24 << 20);

  public StoreSizes(int memtableBytes, long blockCacheBytes) {
    this(memtableBytes, blockCacheBytes, LEAST_OPEN_FILES);
  }

  /** The same in a process that needs so many of its file descriptors for nothing else. */
  public StoreSizes withSpareFiles(long spare) {
    return new StoreSizes(
        memtableBytes, blockCacheBytes, LEAST_OPEN_FILES + Math.clamp(spare / 2, 0, 7_680));
  }
}
