package dev.palisade.guards.kafka;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Borrows the application's consumer to read a part of one partition, and gives it back with the
 * positions and pauses that it had.
 */
final class PartitionReader {
  private static final Duration POLL = Duration.ofMillis(100);

  /** As the default of Kafka's {@code default.api.timeout.ms}. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** A seek drops what was fetched. So that is read too, and the next gaps need no seek. */
  private static final long READ_AHEAD_OFFSETS = 10_000;

  private final Consumer<?, ?> consumer;
  private final Set<TopicPartition> lost = new HashSet<>();

  PartitionReader(Consumer<?, ?> consumer) {
    this.consumer = consumer;
  }

  /** Whether a rebalance during a read took this partition, and none has brought it back. */
  boolean hasLost(TopicPartition partition) {
    if (lost.contains(partition) && consumer.assignment().contains(partition)) {
      lost.remove(partition);
    }
    return lost.contains(partition);
  }

  /**
   * Adds records to a scan until it has enough.
   *
   * @return false if the group rebalanced, which may move positions; the scan is worthless then
   */
  boolean read(TopicPartition partition, Scan scan, BooleanSupplier hasEnough) {
    long position = consumer.position(partition);
    Set<TopicPartition> assigned = Set.copyOf(consumer.assignment());
    Set<TopicPartition> paused = Set.copyOf(consumer.paused());
    try {
      consumer.pause(assigned);
      consumer.resume(Set.of(partition));
      consumer.seek(partition, scan.end());
      return fill(partition, scan, hasEnough);
    } finally {
      Set<TopicPartition> kept = consumer.assignment();
      for (TopicPartition each : assigned) {
        if (!kept.contains(each)) {
          lost.add(each);
        } else if (paused.contains(each)) {
          consumer.pause(Set.of(each));
        } else {
          consumer.resume(Set.of(each));
        }
      }
      if (kept.contains(partition)) {
        consumer.seek(partition, position);
      }
    }
  }

  private boolean fill(TopicPartition partition, Scan scan, BooleanSupplier hasEnough) {
    int generation = generation();
    long progressNanos = System.nanoTime();
    long limit = Scan.NONE;
    while (scan.end() < limit) {
      long before = scan.end();
      boolean isAhead = limit != Scan.NONE;
      poll(partition, scan, isAhead ? Duration.ZERO : POLL);
      if (generation() != generation || !consumer.assignment().contains(partition)) {
        return false;
      }
      scan.skipTo(consumer.position(partition));
      if (scan.end() > before) {
        progressNanos = System.nanoTime();
      } else if (isAhead) {
        break;
      } else if (System.nanoTime() - progressNanos > PATIENCE.toNanos()) {
        throw new TimeoutException(
            ("cannot read the tokens of %s: no record from offset %d on arrived within %d s;"
                    + " check the partition's leader, then start the consumer again")
                .formatted(partition, before, PATIENCE.toSeconds()));
      }
      if (!isAhead && hasEnough.getAsBoolean()) {
        limit = scan.end() + READ_AHEAD_OFFSETS;
      }
    }
    return true;
  }

  private void poll(TopicPartition partition, Scan scan, Duration timeout) {
    try {
      ConsumerRecords<?, ?> records = consumer.poll(timeout);
      for (TopicPartition each : records.partitions()) {
        if (each.equals(partition)) {
          records.records(each).forEach(scan::add);
        } else {
          // A rebalance brought this partition. Its records are the application's.
          consumer.seek(each, records.records(each).get(0).offset());
        }
      }
    } catch (RecordDeserializationException e) {
      // Applications seek past such a record, but its token counts.
      if (e.topicPartition().equals(partition)) {
        scan.add(e.offset(), e.headers());
        consumer.seek(partition, e.offset() + 1);
      }
    }
  }

  private int generation() {
    return consumer.subscription().isEmpty() ? 0 : consumer.groupMetadata().generationId();
  }
}
