package dev.palisade.recipes.shards;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.recipes.internal.Loop;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.zip.CRC32;

/**
 * Divides numbered shards evenly among the members of a group. Each shard has one owner, and the
 * store refuses the writes of its former owners.
 */
public final class Shards {
  private Shards() {}

  /**
   * Joins a group, and runs the handler for each shard that this member gets. The first member
   * creates the group. If another process has the member's name, this one waits for it in the
   * background.
   *
   * @param group 1 to 200 bytes without a slash
   * @throws IllegalStateException if the group has another number of shards, or does not fit the
   *     store's limits
   * @throws PalisadeException if the store is out of reach, or refuses this caller
   */
  public static ShardGroup join(
      PalisadeClient client, String group, ShardOptions options, ShardHandler handler) {
    Objects.requireNonNull(handler, "handler");
    GroupKeys keys = new GroupKeys(group);
    ShardListener listener =
        new ShardListener() {
          @Override
          public void onAssigned(Shard shard) throws Exception {
            Thread.currentThread().setName("palisade " + group + " shard " + shard.id());
            handler.run(shard);
          }

          @Override
          public void onRevoked(Shard shard) {}
        };
    Executor threadEach = task -> Loop.daemon(keys.subject(), task).start();
    return new ShardGroup(client, keys, options, listener, threadEach).start();
  }

  /** Joins a group with a listener, which needs no thread for each shard. */
  public static ShardGroup join(
      PalisadeClient client, String group, ShardOptions options, ShardListener listener) {
    Objects.requireNonNull(listener, "listener");
    GroupKeys keys = new GroupKeys(group);
    return new ShardGroup(client, keys, options, listener, new CallbackPool(keys.subject()))
        .start();
  }

  /** Follows the owners of a group, which need not exist yet. Close the result. */
  public static ShardOwners owners(PalisadeClient client, String group) {
    GroupKeys keys = new GroupKeys(group);
    return new ShardOwners(keys, client.view(keys.followed()));
  }

  /** The CRC-32 of the key's UTF-8 bytes, modulo the number of shards. That never changes. */
  public static int shardOf(String key, int shards) {
    CRC32 checksum = new CRC32();
    checksum.update(key.getBytes(StandardCharsets.UTF_8));
    return (int) (checksum.getValue() % ShardOptions.of(shards).shards);
  }

  /**
   * Raises the number of shards. The existing ones keep their keys and checkpoints.
   *
   * @throws IllegalStateException if the group has members, or would not fit the store's limits
   */
  public static void grow(PalisadeClient client, String group, int shards) {
    new GroupSetUp(client, new GroupKeys(group)).grow(ShardOptions.of(shards).shards);
  }

  /**
   * Deletes a group with the keys and checkpoints of all its shards, and frees its fences and
   * protections. If that fails, call it again.
   *
   * @throws IllegalStateException if the group has members
   */
  public static void delete(PalisadeClient client, String group) {
    new GroupSetUp(client, new GroupKeys(group)).delete();
  }
}
