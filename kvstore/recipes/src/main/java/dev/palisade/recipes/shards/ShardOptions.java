package dev.palisade.recipes.shards;

import dev.palisade.recipes.internal.Defaults;
import dev.palisade.recipes.internal.StoredForm;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How a member joins its group. Immutable: each method returns a changed copy. */
public final class ShardOptions {
  /** The store has room for so many fences. */
  static final int MAX_SHARDS = 100_000;

  /** Each owner's key repeats the address. */
  private static final int MAX_ADDRESS_CHARACTERS = 256;

  final int shards;
  @Nullable String member;
  String address = "";
  Duration ttl = Defaults.TTL;
  Duration grace = Duration.ofSeconds(30);
  Duration stopLimit = Defaults.STOP_LIMIT;
  boolean protects = true;

  private ShardOptions(int shards) {
    this.shards = shards;
  }

  /** A group with the shards 0 to {@code shards - 1}. All its members must give the same number. */
  public static ShardOptions of(int shards) {
    if (shards < 1 || shards > MAX_SHARDS) {
      throw new IllegalArgumentException(
          "invalid number of shards " + shards + "; expected 1 to " + MAX_SHARDS);
    }
    return new ShardOptions(shards);
  }

  /**
   * A name that stays the same when the process restarts, so that it gets its shards back. Without
   * one, the member gets a random name.
   */
  public ShardOptions member(String name) {
    return with(copy -> copy.member = StoredForm.checkName("member", name));
  }

  /** Tells {@linkplain Shards#owners routers} how to reach this member. */
  public ShardOptions address(String text) {
    if (text.length() > MAX_ADDRESS_CHARACTERS) {
      throw new IllegalArgumentException(
          "an address of %d characters exceeds %d; shorten it"
              .formatted(text.length(), MAX_ADDRESS_CHARACTERS));
    }
    return with(copy -> copy.address = text);
  }

  /** How long a failed member still counts as present; 10 s by default. */
  public ShardOptions ttl(Duration time) {
    return with(copy -> copy.ttl = Defaults.checkTime("ttl", time, Duration.ofSeconds(1)));
  }

  /** How long the shards of an absent member wait for it; 30 s by default. */
  public ShardOptions grace(Duration time) {
    return with(copy -> copy.grace = Defaults.checkTime("grace", time, Duration.ZERO));
  }

  /** How long a revoked shard waits for its handler to stop; 30 s by default. */
  public ShardOptions stopLimit(Duration time) {
    return with(
        copy -> copy.stopLimit = Defaults.checkTime("stopLimit", time, Duration.ofMillis(1)));
  }

  /**
   * Lets a write without a token change the shards' keys. A stale token is still refused. Such a
   * group needs neither the right to protect nor room for protections.
   */
  public ShardOptions unprotected() {
    return with(copy -> copy.protects = false);
  }

  GroupKeys.Definition definition() {
    return new GroupKeys.Definition(shards, protects);
  }

  private ShardOptions with(Consumer<ShardOptions> change) {
    ShardOptions copy = new ShardOptions(shards);
    copy.member = member;
    copy.address = address;
    copy.ttl = ttl;
    copy.grace = grace;
    copy.stopLimit = stopLimit;
    copy.protects = protects;
    change.accept(copy);
    return copy;
  }
}
