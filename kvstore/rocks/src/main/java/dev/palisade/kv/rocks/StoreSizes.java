package dev.palisade.kv.rocks;

/**
 * How much memory a store uses.
 *
 * @param memtableBytes of each of two tables in the heap; with small values, 12 MiB are about
 *     30,000 puts
 * @param blockCacheBytes outside the heap
 */
public record StoreSizes(int memtableBytes, long blockCacheBytes) {
  /** Those of the smallest node, and of tools. */
  public static final StoreSizes STANDARD = new StoreSizes(12 << 20, 24 << 20);
}
