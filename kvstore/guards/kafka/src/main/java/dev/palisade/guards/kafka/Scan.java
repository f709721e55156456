package dev.palisade.guards.kafka;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;

/** What was found in consecutive offsets of a partition: tokens, and offsets without a record. */
final class Scan {
  /** Higher than every offset. */
  static final long NONE = Long.MAX_VALUE;

  private final String fence;
  private final long toExclusive;
  private final NavigableMap<Long, Long> rises = new TreeMap<>();
  private long end;
  private long highest;
  private long firstRecord = NONE;
  private long firstMissing = NONE;
  private long firstKeyless = NONE;

  /** A scan that needs this range, and may go beyond it. */
  Scan(String fence, long from, long toExclusive) {
    this.fence = fence;
    this.end = from;
    this.toExclusive = toExclusive;
  }

  /** A deserializer may turn a key into null, so the size counts too. */
  static boolean isKeyless(ConsumerRecord<?, ?> record) {
    return record.key() == null && record.serializedKeySize() < 0;
  }

  void add(ConsumerRecord<?, ?> record) {
    add(record.offset(), record.headers());
    if (isKeyless(record)) {
      firstKeyless = Math.min(firstKeyless, record.offset());
    }
  }

  void add(long offset, Headers headers) {
    skipTo(offset);
    firstRecord = Math.min(firstRecord, offset);
    long token = FencedRecords.tokenOf(headers, fence);
    if (token > highest) {
      highest = token;
      rises.put(offset, token);
    }
    end = offset + 1;
  }

  /** The broker has no further record before this offset. */
  void skipTo(long offset) {
    if (offset > end) {
      firstMissing = Math.min(firstMissing, end);
      end = offset;
    }
  }

  boolean isComplete() {
    return end >= toExclusive;
  }

  /** The first offset that was not read. */
  long end() {
    return end;
  }

  /** The offsets at which the highest token rose, and to what. */
  NavigableMap<Long, Long> rises() {
    return rises;
  }

  /** The first offset without a record, or {@link #NONE}. */
  long firstMissing() {
    return firstMissing;
  }

  /** Whether the first record that was found has no key. */
  boolean startsWithKeyless() {
    return firstKeyless != NONE && firstKeyless == firstRecord;
  }

  /** The offset of the first record without a key, or {@link #NONE}. */
  long firstKeyless() {
    return firstKeyless;
  }
}
