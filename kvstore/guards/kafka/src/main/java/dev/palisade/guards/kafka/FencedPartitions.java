package dev.palisade.guards.kafka;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.jspecify.annotations.Nullable;

/**
 * The consumer's side: skips the records of holders that had lost their lock.
 *
 * <pre>{@code
 * FencedPartitions fenced = new FencedPartitions("report", consumer);
 * consumer.subscribe(List.of("reports"), fenced);
 * while (true) {
 *   for (ConsumerRecord<K, V> record : consumer.poll(Duration.ofSeconds(1))) {
 *     if (fenced.admit(record)) {
 *       process(record);
 *     }
 *   }
 *   consumer.commitSync(fenced.position());
 * }
 * }</pre>
 *
 * <p>The highest token of each partition is committed with its offset. So a consumer that reads
 * records again, or takes over a partition, admits exactly the records that were admitted before.
 * If the tokens before a record are unknown, as after a seek or a reset of offsets, {@link #admit}
 * reads them with the consumer. If they are gone, it throws.
 *
 * <p>Use it on the consumer's thread, with {@code enable.auto.commit=false}. Automatic commits let
 * no stale record in, but they hold no token, and may cover records that are not yet processed.
 */
public final class FencedPartitions implements ConsumerRebalanceListener {
  /** Stored with committed offsets, before the token; never change it. */
  private static final String METADATA = "palisade:";

  private final String fence;
  private final Consumer<?, ?> consumer;
  private final Gaps gaps;
  private final Map<TopicPartition, Progress> places = new HashMap<>();

  /** Admits records with a token of this fence. */
  public FencedPartitions(String fence, Consumer<?, ?> consumer) {
    this.fence = fence;
    this.consumer = consumer;
    this.gaps = new Gaps(fence, consumer);
  }

  /**
   * Continues, instead of throwing, when Kafka has deleted records that were never read. Records
   * with a lower token than the supplier's are then skipped, even if they were written in time.
   *
   * @param highestToken called after each such deletion; returns a token that no deleted record
   *     exceeds, such as the fence's current one. A lower one lets stale records in
   * @return this guard
   */
  public FencedPartitions afterDeletionContinueWith(LongSupplier highestToken) {
    gaps.afterDeletionContinueWith(highestToken);
    return this;
  }

  /**
   * Asks the brokers whether a topic is compacted. Such a topic is then refused at its first
   * record, and on other topics the offsets that transactions leave empty are always accepted.
   *
   * @param admin needs the right to describe the topics' configurations; the caller closes it
   * @return this guard
   */
  public FencedPartitions checkTopicsWith(Admin admin) {
    gaps.checkTopicsWith(admin);
    return this;
  }

  /**
   * Whether to process a record: it has a token, and no record before it in its partition has a
   * higher one. Call it for every record, in order. It never admits the records of {@link
   * FencedRecords#takeOver}, which only announce a token.
   *
   * <p>If the record does not follow the last one, this polls the consumer for the records before
   * it, and restores the consumer's position. If a rebalance takes a partition meanwhile, the
   * remaining records of that partition are left to its next consumer and not admitted. The group
   * may then deliver the records since the last commit again. The consumer's deserializers and
   * interceptors also see the records that this method polls.
   *
   * @throws IllegalStateException if the topic is found to be compacted, or if records that may
   *     have had a higher token are gone; the message says how to continue
   */
  public boolean admit(ConsumerRecord<?, ?> record) {
    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
    gaps.checkOnce(record.topic());
    long token = FencedRecords.tokenOf(record.headers(), fence);
    Progress place = startFor(partition, record.offset(), token);
    if (!gaps.close(partition, place, record.offset())) {
      places.remove(partition);
      return false;
    }
    places.put(partition, place);
    long highest = place.pass(record.offset(), token);
    if (Scan.isKeyless(record)) {
      place.noteKeylessRecord();
    }
    boolean isAnnouncement = record.key() == null && record.value() == null;
    return token > 0 && token == highest && !isAnnouncement;
  }

  /** The nearest place at or before a record whose highest token is known. */
  private Progress startFor(TopicPartition partition, long offset, long token) {
    if (offset == 0) {
      return new Progress(0, 0);
    }
    Progress start = usable(places.get(partition), offset, token);
    if (start == null) {
      start = usable(committed(Set.of(partition)).get(partition), offset, token);
    }
    return start == null ? new Progress(0, 0) : start;
  }

  private static @Nullable Progress usable(@Nullable Progress place, long offset, long token) {
    if (place == null || place.nextOffset() <= offset) {
      return place;
    }
    // The place is past the record, so no earlier record has a higher token than the place.
    return token >= place.token() ? new Progress(offset, place.token()) : null;
  }

  /** The highest token that was read in a partition; 0 if none was. */
  public long highestToken(TopicPartition partition) {
    Progress place = places.get(partition);
    return place == null ? 0 : place.token();
  }

  /** The offsets after the records that were read, with the tokens up to there, to commit. */
  public Map<TopicPartition, OffsetAndMetadata> position() {
    Map<TopicPartition, OffsetAndMetadata> position = new HashMap<>();
    places.forEach(
        (partition, place) -> {
          if (place.nextOffset() > 0) {
            position.put(
                partition, new OffsetAndMetadata(place.nextOffset(), METADATA + place.token()));
          }
        });
    return position;
  }

  /** Continues with the tokens that were committed. */
  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
    places.putAll(committed(Set.copyOf(partitions)));
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    partitions.forEach(places::remove);
  }

  /** The commits that hold a token. */
  private Map<TopicPartition, Progress> committed(Set<TopicPartition> partitions) {
    Map<TopicPartition, OffsetAndMetadata> offsets;
    try {
      offsets = consumer.committed(partitions);
    } catch (InvalidGroupIdException e) {
      return Map.of(); // A consumer without a group has no commits.
    }
    Map<TopicPartition, Progress> committed = new HashMap<>();
    offsets.forEach(
        (partition, offset) -> {
          String metadata = offset == null ? "" : offset.metadata();
          if (metadata.matches(METADATA + "[0-9]{1,18}")) {
            long token = Long.parseLong(metadata.substring(METADATA.length()));
            committed.put(partition, new Progress(offset.offset(), token));
          }
        });
    return committed;
  }
}
