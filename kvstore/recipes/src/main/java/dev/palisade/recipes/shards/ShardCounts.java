package dev.palisade.recipes.shards;

import dev.palisade.recipes.internal.Problem;
import java.util.concurrent.atomic.LongAdder;

/** What has happened to the shards of one member. Thread-safe. */
final class ShardCounts {
  final LongAdder taken = new LongAdder();
  final Problem losses;
  final Problem failures;
  final Problem hangs;

  /** How many shards the plan gives this member. */
  volatile int planned;

  ShardCounts(String subject) {
    losses = new Problem(subject);
    failures = new Problem(subject);
    hangs = new Problem(subject);
  }
}
