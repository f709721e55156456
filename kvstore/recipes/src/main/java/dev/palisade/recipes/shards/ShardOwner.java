package dev.palisade.recipes.shards;

import java.util.Objects;

/**
 * A member of a group.
 *
 * @param member its name
 * @param address what it gave to {@link ShardOptions#address}; otherwise empty
 */
public record ShardOwner(String member, String address) {
  /** Refuses null. */
  public ShardOwner {
    Objects.requireNonNull(member, "member");
    Objects.requireNonNull(address, "address");
  }
}
