package dev.palisade.guards.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What happens while the guard reads earlier records, at moments that a broker cannot choose. */
@Timeout(60)
final class ReadingBackTest {
  private static final TopicPartition FIRST = new TopicPartition("reports", 0);
  private static final TopicPartition SECOND = new TopicPartition("reports", 1);

  private final MockConsumer<String, String> consumer = new MockConsumer<>("earliest");
  private final FencedPartitions fenced = new FencedPartitions("report", consumer);

  /** The application has just polled offsets 3 and 4 of the first partition. */
  @BeforeEach
  void startInTheMiddle() {
    consumer.subscribe(List.of("reports"), fenced);
    consumer.rebalance(List.of(FIRST, SECOND));
    consumer.updateBeginningOffsets(Map.of(FIRST, 0L, SECOND, 0L));
    consumer.seek(FIRST, 5);
  }

  private static ConsumerRecord<String, String> record(long offset, long token) {
    ConsumerRecord<String, String> record = new ConsumerRecord<>("reports", 0, offset, "key", "-");
    FencedRecords.with(new FenceToken("report", token), new ProducerRecord<>("reports", "-"))
        .headers()
        .forEach(record.headers()::add);
    return record;
  }

  private void nextPollReturns(List<ConsumerRecord<String, String>> records) {
    consumer.schedulePollTask(() -> records.forEach(consumer::addRecord));
  }

  @Test
  void aTokenThatWasReadAheadCountsOnlyFromItsOwnOffsetOn() {
    nextPollReturns(List.of(record(0, 4), record(1, 7), record(2, 4), record(3, 7), record(4, 9)));
    assertThat(fenced.admit(record(3, 7))).isTrue();
    assertThat(fenced.highestToken(FIRST)).isEqualTo(7);
    assertThat(fenced.admit(record(5, 7))).isFalse();
    assertThat(consumer.position(FIRST)).isEqualTo(5);
    assertThat(consumer.paused()).isEmpty();
  }

  @Test
  void theRecordsOfAPartitionThatARebalanceTakesAreNeitherAdmittedNorCommitted() {
    consumer.schedulePollTask(() -> consumer.rebalance(List.of(SECOND)));
    assertThat(fenced.admit(record(3, 9))).isFalse();
    assertThat(fenced.admit(record(4, 9))).isFalse();
    assertThat(fenced.position()).isEmpty();
    assertThat(consumer.paused()).isEmpty();
  }

  @Test
  void recordsThatRetentionDeletesDuringTheReadAreRefused() {
    consumer.schedulePollTask(
        () -> {
          consumer.updateBeginningOffsets(Map.of(FIRST, 2L));
          consumer.seek(FIRST, 2); // As auto.offset.reset does.
          consumer.addRecord(record(2, 4));
        });
    assertThatThrownBy(() -> fenced.admit(record(3, 4)))
        .hasMessageContaining("0 to 1 were deleted");
  }

  @Test
  void aGapIsRefusedAlsoIfRetentionMayHaveRemovedTheAnnouncement() {
    consumer.updateBeginningOffsets(Map.of(FIRST, 2L));
    fenced.afterDeletionContinueWith(() -> 4);
    nextPollReturns(List.of(record(3, 4)));
    assertThatThrownBy(() -> fenced.admit(record(3, 4))).hasMessageContaining("offset 2 has no");
  }

  @Test
  void aRefusalForgetsNoTokenThatWasRead() {
    nextPollReturns(List.of(record(0, 9), record(1, 4), record(3, 4)));
    nextPollReturns(List.of());
    nextPollReturns(List.of(record(0, 9), record(1, 4)));
    assertThat(fenced.admit(record(0, 9))).isTrue();
    assertThatThrownBy(() -> fenced.admit(record(3, 4))).hasMessageContaining("offset 2 has no");
    assertThat(fenced.admit(record(1, 4))).isFalse();
  }

  @Test
  void aWakeupLeavesTheConsumerAsItWas() {
    consumer.wakeup();
    assertThatThrownBy(() -> fenced.admit(record(3, 9))).isInstanceOf(WakeupException.class);
    assertThat(consumer.position(FIRST)).isEqualTo(5);
    assertThat(consumer.paused()).isEmpty();
    assertThat(fenced.position()).isEmpty();
  }
}
