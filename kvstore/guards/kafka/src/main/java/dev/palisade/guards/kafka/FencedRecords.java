package dev.palisade.guards.kafka;

import dev.palisade.client.FenceToken;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;

/**
 * The producer's side: each record carries the token of the lock.
 *
 * <pre>{@code
 * FencedRecords.takeOver(producer, "reports", lock.token());                // once, with a new lock
 * producer.send(FencedRecords.with(lock.token(), new ProducerRecord<>("reports", key, value)));
 * }</pre>
 */
public final class FencedRecords {
  /** The header, whose value is the token in decimal digits. Another header names the fence. */
  public static final String TOKEN = "palisade-token";

  /** The header with the name of the fence. */
  public static final String FENCE = "palisade-fence";

  private FencedRecords() {}

  /** Adds a token to a record, and returns the record. */
  public static <K, V> ProducerRecord<K, V> with(FenceToken token, ProducerRecord<K, V> record) {
    Headers headers = record.headers();
    headers.remove(FENCE).add(FENCE, token.fence().getBytes(StandardCharsets.UTF_8));
    headers
        .remove(TOKEN)
        .add(TOKEN, Long.toString(token.token()).getBytes(StandardCharsets.US_ASCII));
    return record;
  }

  /**
   * Sends a record without key and value to each partition of a topic. From then on consumers skip
   * all records of earlier holders, also in partitions to which the new holder writes nothing yet.
   * Wait for the futures before you write.
   *
   * <p>On a compacted topic they fail with an {@link InvalidRecordException}: such a topic cannot
   * be fenced, because a stale record replaces the valid one with the same key.
   */
  public static <K, V> List<Future<RecordMetadata>> takeOver(
      Producer<K, V> producer, String topic, FenceToken token) {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (PartitionInfo partition : producer.partitionsFor(topic)) {
      CompletableFuture<RecordMetadata> announced = new CompletableFuture<>();
      var unused =
          producer.send(
              with(token, new ProducerRecord<>(topic, partition.partition(), null, null)),
              (metadata, failure) -> {
                if (failure == null) {
                  announced.complete(metadata);
                } else {
                  announced.completeExceptionally(explained(topic, failure));
                }
              });
      sent.add(announced);
    }
    return sent;
  }

  private static Exception explained(String topic, Exception failure) {
    boolean isCompacted =
        failure instanceof InvalidRecordException
            && String.valueOf(failure.getMessage()).contains("Compacted topic");
    return isCompacted ? new InvalidRecordException(Compaction.refusal(topic), failure) : failure;
  }

  /** The token of this fence in these headers; 0 if there is none. */
  static long tokenOf(Headers headers, String fence) {
    Header name = headers.lastHeader(FENCE);
    Header token = headers.lastHeader(TOKEN);
    if (name == null || token == null || !fence.equals(text(name))) {
      return 0;
    }
    String digits = text(token);
    return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
  }

  private static String text(Header header) {
    byte[] value = header.value();
    return value == null ? "" : new String(value, StandardCharsets.UTF_8);
  }
}
