package dev.palisade.compatibility.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * A consumer of one partition that, unlike Kafka's mock, can read a record again. {@code
 * KafkaGuardIT} has such partitions on a real broker.
 */
public final class ScriptedPartition extends MockConsumer<String, String> {
  private static final TopicPartition PARTITION = new TopicPartition("reports", 0);

  private final TreeMap<Long, ConsumerRecord<String, String>> records = new TreeMap<>();

  /**
   * @param script one word for each offset: {@code x} was deleted, {@code -} has no record, {@code
   *     9} announces token 9 of the fence "report", and {@code 9:text} is a record with that token
   */
  public ScriptedPartition(String script) {
    super("earliest");
    List<String> words = List.of(script.split(" ", -1));
    for (int offset = 0; offset < words.size(); offset++) {
      if (Character.isDigit(words.get(offset).charAt(0))) {
        add(offset, words.get(offset).split(":", -1));
      }
    }
    assign(Set.of(PARTITION));
    updateBeginningOffsets(Map.of(PARTITION, words.lastIndexOf("x") + 1L));
  }

  private void add(long offset, String[] tokenAndText) {
    String text = tokenAndText.length > 1 ? tokenAndText[1] : null;
    ConsumerRecord<String, String> record =
        new ConsumerRecord<>(PARTITION.topic(), 0, offset, text, text);
    record.headers().add("palisade-fence", "report".getBytes(UTF_8));
    record.headers().add("palisade-token", tokenAndText[0].getBytes(UTF_8));
    records.put(offset, record);
  }

  /** The group continues at this commit. */
  public ScriptedPartition committedAt(long offset, String metadata) {
    commitSync(Map.of(PARTITION, new OffsetAndMetadata(offset, metadata)));
    seek(PARTITION, offset);
    return this;
  }

  @Override
  public synchronized ConsumerRecords<String, String> poll(Duration timeout) {
    records.tailMap(position(PARTITION)).values().forEach(this::addRecord);
    return super.poll(timeout);
  }
}
