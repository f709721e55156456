package dev.palisade.kv.state.store;

/**
 * How much memory a state machine uses. It changes no result, so replicas may differ in it.
 *
 * @param versionCacheBytes for the newest versions of keys, without their values
 * @param valueCacheBytes for short values
 * @param pieceKeys a command that deletes more keys is written in pieces
 */
public record StateSizes(int versionCacheBytes, int valueCacheBytes, int pieceKeys) {
  /** Those of a node of 640 MiB, and of tools. */
  public static final StateSizes STANDARD = new StateSizes(12 << 20, 0, 10_000);

  /** For a second state in a node, for which little heap is left. */
  public static final StateSizes SMALL = new StateSizes(2 << 20, 0, 10_000);

  /** The part of the cache of versions that counts the keys of each etcd lock. */
  public int queueCountBytes() {
    return versionCacheBytes / 8;
  }
}
