package dev.palisade.recipes.shards;

import dev.palisade.client.View;
import dev.palisade.recipes.internal.StoredForm;
import java.util.Optional;

/**
 * Who owns the shards of a group, for a router. It follows the store, and is a moment behind it: a
 * member must refuse a request for a shard that it does not own. Its methods make no call to the
 * store. Thread-safe.
 */
public final class ShardOwners implements AutoCloseable {
  private final GroupKeys keys;
  private final View view;

  ShardOwners(GroupKeys keys, View view) {
    this.keys = keys;
    this.view = view;
  }

  /** The number of shards; 0 if the group does not exist. */
  public int shards() {
    return view.snapshot()
        .get(keys.definition())
        .map(pair -> StoredForm.read(pair, GroupKeys.Definition.class).shards())
        .orElse(0);
  }

  /** Empty while the shard moves, or waits for an absent member. */
  public Optional<ShardOwner> ownerOf(int shard) {
    return view.snapshot()
        .get(keys.owner(shard))
        .map(pair -> StoredForm.read(pair, ShardOwner.class));
  }

  /** The owner of {@linkplain Shards#shardOf the shard of a key}. */
  public Optional<ShardOwner> ownerOfKey(String key) {
    int shards = shards();
    return shards == 0 ? Optional.empty() : ownerOf(Shards.shardOf(key, shards));
  }

  /** Calls a listener at once, and after changes of the group. It may block. */
  public void onChange(Runnable listener) {
    view.addListener((now, changes) -> listener.run());
  }

  /** False in an outage, in which it keeps the last owners that it knew. */
  public boolean isInTouch() {
    return view.isInTouch();
  }

  @Override
  public void close() {
    view.close();
  }
}
