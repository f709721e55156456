package dev.palisade.recipes.shards;

/** Works on one shard, on a thread of its own. */
@FunctionalInterface
public interface ShardHandler {
  /**
   * Works until the shard {@linkplain Shard#isRevoked is revoked}, and returns then. If it returns
   * earlier, the member keeps the shard. If it throws, it is called again after a pause, with a new
   * token. The thread is interrupted if the shard is lost.
   */
  void run(Shard shard) throws Exception;
}
