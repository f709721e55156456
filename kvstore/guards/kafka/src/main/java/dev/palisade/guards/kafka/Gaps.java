package dev.palisade.guards.kafka;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tokens at the offsets that a consumer has skipped, or refuses to go on.
 *
 * <p>An offset without a record is harmless if a transaction left it: a marker, or an aborted
 * record. If retention or compaction left it, its token may have been the highest. Retention shows
 * in the partition's first offset. Compaction looks like a transaction to a consumer, so it has to
 * be ruled out: by the topic's settings, or by an earlier record without a key. A compacted topic
 * accepts no such record, and the cleaner, which works from the start of the log, removes old ones.
 * Once retention has removed that record, only the settings can explain a gap.
 */
final class Gaps {

  private final String fence;
  private final Consumer<?, ?> consumer;
  private final PartitionReader reader;
  private final Set<String> checkedTopics = new HashSet<>();
  private @Nullable LongSupplier tokenAfterDeletion;
  private @Nullable Admin admin;

  Gaps(String fence, Consumer<?, ?> consumer) {
    this.fence = fence;
    this.consumer = consumer;
    this.reader = new PartitionReader(consumer);
  }

  void afterDeletionContinueWith(LongSupplier highestToken) {
    this.tokenAfterDeletion = Objects.requireNonNull(highestToken, "highestToken");
  }

  void checkTopicsWith(Admin admin) {
    this.admin = Objects.requireNonNull(admin, "admin");
  }

  /** Refuses a compacted topic before it has a gap, if the brokers can be asked. */
  void checkOnce(String topic) {
    if (admin != null && !checkedTopics.contains(topic)) {
      Compaction.ruleOut(admin, topic);
      checkedTopics.add(topic);
    }
  }

  /**
   * Learns the tokens between a place and an offset that is not before it.
   *
   * @return false if the partition now belongs to another consumer
   */
  boolean close(TopicPartition partition, Progress place, long offset) {
    while (!reader.hasLost(partition)) {
      if (place.canJudge(offset)) {
        return true;
      }
      long deletedUntil = Math.min(beginning(partition), offset);
      if (deletedUntil > place.knownUntil()) {
        passDeleted(partition, place, deletedUntil);
      } else {
        read(partition, place, offset);
      }
    }
    return false;
  }

  private void passDeleted(TopicPartition partition, Progress place, long toExclusive) {
    if (tokenAfterDeletion == null) {
      throw new IllegalStateException(
          ("cannot tell which records of %s are stale: offsets %d to %d were deleted (retention or"
                  + " deleteRecords), and no commit holds their highest token; pass the current"
                  + " token of fence '%s' to FencedPartitions.afterDeletionContinueWith")
              .formatted(partition, place.knownUntil(), toExclusive - 1, fence));
    }
    long token = tokenAfterDeletion.getAsLong();
    place.learn(new TreeMap<>(Map.of(toExclusive - 1, token)), toExclusive);
  }

  /** Learns at least the tokens up to the first missing offset, unless the group rebalances. */
  private void read(TopicPartition partition, Progress place, long offset) {
    Scan scan = new Scan(fence, place.knownUntil(), offset);
    if (!reader.read(partition, scan, scan::isComplete)) {
      return;
    }
    long missing = scan.firstMissing();
    place.learn(scan.rises(), Math.min(missing, scan.end()));
    // Compaction leaves a record after each that it removes, but an aborted takeOver leaves none.
    if (scan.firstKeyless() < missing || scan.startsWithKeyless()) {
      place.noteKeylessRecord();
    }
    if (missing == Scan.NONE) {
      return;
    }
    // Retention may have overtaken the scan.
    if (beginning(partition) > missing) {
      return;
    }
    if (admin != null) {
      Compaction.ruleOut(admin, partition.topic());
    } else if (!place.hasKeylessRecord()) {
      if (missing < offset) {
        findKeylessRecord(partition, place);
      }
      if (!place.hasKeylessRecord()) {
        return;
      }
    }
    place.learn(scan.rises().tailMap(missing, true), scan.end());
  }

  /** Looks before the first missing offset, and throws if there is none. */
  private void findKeylessRecord(TopicPartition partition, Progress place) {
    long missing = place.knownUntil();
    Scan scan = new Scan(fence, beginning(partition), missing);
    if (!scan.isComplete()
        && !reader.read(
            partition, scan, () -> scan.isComplete() || scan.firstKeyless() != Scan.NONE)) {
      return;
    }
    if (scan.firstKeyless() >= missing) {
      throw new IllegalStateException(
          ("cannot tell which records of %s are stale: offset %d has no record, and compaction may"
                  + " have removed a higher token there. A compacted topic cannot be fenced; use"
                  + " cleanup.policy=delete. If transactions left the gap, call"
                  + " FencedPartitions.checkTopicsWith")
              .formatted(partition, missing));
    }
    place.noteKeylessRecord();
  }

  private long beginning(TopicPartition partition) {
    return Objects.requireNonNull(consumer.beginningOffsets(Set.of(partition)).get(partition));
  }
}
