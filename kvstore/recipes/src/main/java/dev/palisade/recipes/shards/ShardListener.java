package dev.palisade.recipes.shards;

/**
 * Starts and stops the work on shards, and needs no thread in between. The two calls for one shard
 * follow each other; those for different shards run side by side, and may block.
 */
public interface ShardListener {
  /** Starts the work. If it throws, the shard is revoked, and assigned again after a pause. */
  void onAssigned(Shard shard) throws Exception;

  /**
   * Stops the work. The shard moves when this returns, so it can still write a last checkpoint if
   * it {@linkplain Shard#isHeld is held}.
   */
  void onRevoked(Shard shard) throws Exception;
}
