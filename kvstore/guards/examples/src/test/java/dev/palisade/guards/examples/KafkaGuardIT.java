package dev.palisade.guards.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.FenceToken;
import dev.palisade.guards.kafka.FencedPartitions;
import dev.palisade.guards.kafka.FencedRecords;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The guard for Kafka with a real broker. Each test has a topic and a group of its own. */
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaGuardIT {
  private static final FenceToken OLD = new FenceToken("report", 4);
  private static final FenceToken NEW = new FenceToken("report", 9);
  private static final String POISON = "poison";
  private static final String LAST = "last";

  private final List<AutoCloseable> opened = new ArrayList<>();
  private KafkaBroker broker;
  private Admin admin;
  private KafkaProducer<String, String> plainProducer;
  private KafkaProducer<String, String> producer;
  private int topics;
  private String topic;
  private TopicPartition partition;

  @BeforeAll
  void startTheBroker(@TempDir Path folder) throws Exception {
    broker = new KafkaBroker(folder);
    admin = Admin.create(settings());
    plainProducer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer());
  }

  @AfterAll
  void stopTheBroker() {
    plainProducer.close();
    admin.close();
    broker.close();
  }

  @BeforeEach
  void createATopic() throws Exception {
    topic = "reports-" + ++topics;
    partition = new TopicPartition(topic, 0);
    producer = plainProducer;
    admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
  }

  @AfterEach
  void closeTheClients() throws Exception {
    for (AutoCloseable client : opened) {
      client.close();
    }
    opened.clear();
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aGroupThatStartsAtTheEndSkipsTheStaleRecord(String protocol) throws Exception {
    handOver();
    Reader reader = new Reader("auto.offset.reset=latest", "group.protocol=" + protocol);
    reader.subscribe().join();
    send(OLD, "stale again");
    send(NEW, "valid");
    send(NEW, LAST);
    assertThat(reader.read()).containsExactly("valid", LAST);
    assertThat(reader.seen).containsExactly("stale again", "valid", LAST);
    assertThat(reader.fenced.position())
        .containsEntry(partition, new OffsetAndMetadata(9, "palisade:9"));
  }

  @Test
  void aResetOfOffsetsLosesTheCommittedTokenButChangesNoDecision() throws Exception {
    handOver();
    commit(new OffsetAndMetadata(4));
    assertThat(new Reader().subscribe().read()).containsExactly(LAST);
  }

  @Test
  void aSeekInEitherDirectionChangesNoDecision() throws Exception {
    handOver();
    Reader reader = new Reader("max.poll.records=1").assign();
    assertThat(reader.readUntil("old")).containsExactly("old");
    assertThat(reader.seek(4).read()).containsExactly(LAST);
    assertThat(reader.seek(1).read()).containsExactly("old", "new", LAST);
    assertThat(reader.seek(4).read()).containsExactly(LAST);
    assertThat(reader.seek(3).read()).containsExactly("new", LAST);
    assertThat(reader.seek(0).read()).containsExactly("old", "new", LAST);
  }

  @Test
  void aConsumerWithoutAGroupReadsTheTokensBeforeItsPosition() throws Exception {
    handOver();
    assertThat(new Reader("group.id=").assign().seek(4).read()).containsExactly(LAST);
  }

  @Test
  void readingBackLeavesOtherPartitionsAndPausesAsTheyWere() throws Exception {
    handOver();
    TopicPartition other = new TopicPartition(topic, 1);
    producer.send(FencedRecords.with(NEW, new ProducerRecord<>(topic, 1, "key", "other"))).get();
    Reader reader = new Reader();
    reader.consumer.assign(Set.of(partition, other));
    reader.consumer.pause(Set.of(other));
    assertThat(reader.seek(4).read()).containsExactly(LAST);
    assertThat(reader.consumer.paused()).containsExactly(other);
    reader.consumer.resume(Set.of(other));
    assertThat(reader.readUntil("other")).containsExactly("other");
  }

  @Test
  void aRebalanceWhileTheGuardReadsBackLosesNoValidRecordAndAdmitsNoStaleOne() throws Exception {
    handOver();
    commit(new OffsetAndMetadata(4));
    Reader reader = new Reader().subscribe();
    List<ConsumerRecord<String, String>> batch = new ArrayList<>();
    eventually(() -> batch.addAll(reader.consumer.poll(Duration.ofMillis(100)).records(partition)));
    int generation = reader.consumer.groupMetadata().generationId();
    reader.consumer.enforceRebalance();
    List<String> admitted = new ArrayList<>();
    batch.stream().filter(reader.fenced::admit).forEach(record -> admitted.add(record.value()));
    if (admitted.isEmpty()) {
      admitted.addAll(reader.read()); // The partition was away, so its records come again.
    }
    assertThat(admitted).containsExactly(LAST);
    assertThat(reader.consumer.groupMetadata().generationId()).isGreaterThan(generation);
  }

  @Test
  void automaticCommitsLetNoStaleRecordIn() throws Exception {
    handOver();
    Reader first = new Reader("enable.auto.commit=true", "max.poll.records=1").subscribe();
    assertThat(first.readUntil("new")).containsExactly("old", "new");
    first.consumer.close();
    Reader second = new Reader("enable.auto.commit=true").subscribe();
    assertThat(second.read()).containsExactly(LAST);
    assertThat(second.seen).containsExactly("stale", LAST);
  }

  @Test
  void theTokenOfARecordThatCannotBeDeserializedCounts() throws Exception {
    send(OLD, "old");
    send(NEW, POISON);
    send(OLD, "stale");
    send(NEW, LAST);
    Reader reader = new Reader().assign();
    assertThatThrownBy(reader::read).isInstanceOf(RecordDeserializationException.class);
    assertThat(reader.seek(2).read()).containsExactly(LAST);
  }

  @Test
  void aCommittedTokenOutlivesTheRecordsThatCarriedIt() throws Exception {
    handOver();
    commit(new OffsetAndMetadata(4, "palisade:9"));
    deleteBefore(4);
    assertThat(new Reader().assign().read()).containsExactly(LAST);
    Reader member = new Reader().subscribe();
    assertThat(member.read()).containsExactly(LAST);
    assertThat(member.seek(5).read()).as("read again").containsExactly(LAST);
  }

  @Test
  void recordsThatWereDeletedUnreadAreRefusedUntilATokenIsGiven() throws Exception {
    handOver();
    deleteBefore(4);
    Reader reader = new Reader().assign();
    for (int offset = 4; offset <= 5; offset++) {
      assertThatThrownBy(reader.seek(offset)::read)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll(
              topic + "-0", "0 to 3 were deleted", "afterDeletionContinueWith");
    }
    assertThat(reader.fenced.position()).isEmpty();
    reader.fenced.afterDeletionContinueWith(NEW::token);
    assertThat(reader.seek(4).read()).containsExactly(LAST);
  }

  @Test
  void aCommitThatDeletionHasOvertakenIsRefused() throws Exception {
    handOver();
    commit(new OffsetAndMetadata(2, "palisade:4"));
    deleteBefore(4);
    assertThatThrownBy(new Reader().subscribe()::read).hasMessageContaining("2 to 3 were deleted");
  }

  @Test
  void aCompactedTopicIsRefusedOnBothSides() throws Exception {
    compact();
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () ->
                assertThatThrownBy(() -> takeOver(NEW))
                    .cause()
                    .isInstanceOf(InvalidRecordException.class)
                    .hasMessageContainingAll("is compacted", "cleanup.policy=delete"));
    send(NEW, LAST);
    Reader reader = new Reader().assign();
    reader.fenced.checkTopicsWith(admin);
    assertThatThrownBy(reader::read).hasMessageContainingAll(topic, "is compacted");
  }

  @Test
  void aConsumerRefusesWhatCompactionLeavesOfATopic() throws Exception {
    takeOver(NEW);
    send(NEW, "new");
    send(OLD, "stale");
    compactUntilTheStaleRecordIsFirst();
    Reader reader = new Reader().assign();
    assertThatThrownBy(reader::read)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("compaction", "cleanup.policy=delete");
  }

  @Test
  void aConsumerRefusesWhatCompactionLeavesAlsoAfterRetention() throws Exception {
    long afterOld = send(OLD, "old") + 1;
    commit(new OffsetAndMetadata(afterOld, "palisade:4"));
    deleteBefore(afterOld);
    send(NEW, "new");
    send(OLD, "stale");
    compactUntilTheStaleRecordIsFirst();
    Reader reader = new Reader().assign();
    assertThatThrownBy(() -> reader.readUntil("stale"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("offset 1 has no record", "checkTopicsWith");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read_committed", "read_uncommitted"})
  void theGapsOfTransactionsChangeNoDecision(String isolation) throws Exception {
    long afterNew = handOverInTransactions();
    String level = "isolation.level=" + isolation;
    List<String> fromTheStart = new Reader(level).assign().read();
    assertThat(fromTheStart.remove("aborted")).isEqualTo(isolation.equals("read_uncommitted"));
    assertThat(fromTheStart).containsExactly("old", "new", LAST);
    commit(new OffsetAndMetadata(afterNew, "palisade:9"));
    assertThat(new Reader(level, "max.poll.records=1").subscribe().read()).containsExactly(LAST);
  }

  @Test
  void gapsAfterTheLastAnnouncementWasDeletedAreRefusedUntilTheBrokersAreAsked() throws Exception {
    long afterNew = handOverInTransactions();
    commit(new OffsetAndMetadata(afterNew, "palisade:9"));
    deleteBefore(afterNew);
    Reader reader = new Reader().assign();
    assertThatThrownBy(reader::read).hasMessageContainingAll("has no record", "checkTopicsWith");
    reader.fenced.checkTopicsWith(admin);
    assertThat(reader.seek(afterNew).read()).containsExactly(LAST);
  }

  @Test
  void anAnnouncementThatRetentionHasLeftExplainsLaterGaps() throws Exception {
    deleteBefore(send(OLD, "deleted") + 1);
    commit(new OffsetAndMetadata(handOverInTransactions(), "palisade:9"));
    assertThat(new Reader().assign().read()).containsExactly(LAST);
  }

  @Test
  void anAbortedFirstAnnouncementChangesNoDecision() throws Exception {
    useTransactions();
    producer.beginTransaction();
    takeOver(OLD);
    producer.abortTransaction();
    handOverInTransactions();
    assertThat(new Reader("isolation.level=read_committed").assign().read())
        .containsExactly("old", "new", LAST);
  }

  /** Offsets 0 to 5: an announcement, old, an announcement, new, stale, last. */
  private void handOver() throws Exception {
    takeOver(OLD);
    send(OLD, "old");
    takeOver(NEW);
    send(NEW, "new");
    send(OLD, "stale");
    send(NEW, LAST);
  }

  /** The same with an aborted record; returns the offset of the marker that follows "new". */
  private long handOverInTransactions() throws Exception {
    useTransactions();
    producer.beginTransaction();
    takeOver(OLD);
    send(OLD, "old");
    producer.commitTransaction();
    producer.beginTransaction();
    send(OLD, "aborted");
    producer.abortTransaction();
    producer.beginTransaction();
    takeOver(NEW);
    long afterNew = send(NEW, "new") + 1;
    producer.commitTransaction();
    producer.beginTransaction();
    send(OLD, "stale");
    send(NEW, LAST);
    producer.commitTransaction();
    return afterNew;
  }

  private void useTransactions() {
    producer =
        new KafkaProducer<>(
            settings("transactional.id=" + topic), new StringSerializer(), new StringSerializer());
    opened.add(producer);
    producer.initTransactions();
  }

  private void takeOver(FenceToken token) throws Exception {
    for (Future<RecordMetadata> sent : FencedRecords.takeOver(producer, topic, token)) {
      sent.get();
    }
  }

  private long send(FenceToken token, String value) throws Exception {
    ProducerRecord<String, String> record = new ProducerRecord<>(topic, 0, "today", value);
    return producer.send(FencedRecords.with(token, record)).get().offset();
  }

  private void commit(OffsetAndMetadata offset) throws Exception {
    admin.alterConsumerGroupOffsets(topic, Map.of(partition, offset)).all().get();
  }

  private void deleteBefore(long offset) throws Exception {
    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset))).all().get();
  }

  private void compact() throws Exception {
    List<AlterConfigOp> changes = new ArrayList<>();
    Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0")
        .forEach(
            (name, value) ->
                changes.add(
                    new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
  }

  private void compactUntilTheStaleRecordIsFirst() throws Exception {
    compact();
    KafkaConsumer<String, String> observer = new Reader().assign().consumer;
    eventually(
        () -> {
          // The cleaner leaves the newest segment alone, so further records have to close it.
          producer.send(new ProducerRecord<>(topic, 0, "filler", "-")).get();
          observer.seekToBeginning(Set.of(partition));
          List<ConsumerRecord<String, String>> left =
              observer.poll(Duration.ofSeconds(1)).records(partition);
          return !left.isEmpty() && "stale".equals(left.get(0).value());
        });
  }

  /** Each change is NAME=VALUE; the last one of a name counts, and an empty value removes it. */
  private Map<String, Object> settings(String... changes) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", broker.address()));
    change(settings, changes);
    return settings;
  }

  private static void change(Map<String, Object> settings, String... changes) {
    for (String change : changes) {
      String[] parts = change.split("=", -1);
      settings.compute(parts[0], (name, before) -> parts[1].isEmpty() ? null : parts[1]);
    }
  }

  private static void eventually(Callable<Boolean> condition) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofSeconds(60))
        .until(condition);
  }

  private static String deserialize(String topic, byte[] bytes) {
    String value = bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    if (POISON.equals(value)) {
      throw new SerializationException("cannot read a record of " + topic);
    }
    return value;
  }

  /** A consumer and its guard. */
  private final class Reader {
    final KafkaConsumer<String, String> consumer;
    final FencedPartitions fenced;
    final List<String> seen = new ArrayList<>();

    Reader(String... changes) {
      Map<String, Object> settings =
          settings(
              "group.id=" + topic,
              "auto.offset.reset=earliest",
              "enable.auto.commit=false",
              "fetch.max.wait.ms=50");
      change(settings, changes);
      consumer = new KafkaConsumer<>(settings, new StringDeserializer(), KafkaGuardIT::deserialize);
      opened.add(consumer);
      fenced = new FencedPartitions("report", consumer);
    }

    Reader subscribe() {
      consumer.subscribe(List.of(topic), fenced);
      return this;
    }

    Reader assign() {
      consumer.assign(List.of(partition));
      return this;
    }

    Reader seek(long offset) {
      consumer.seek(partition, offset);
      return this;
    }

    /** Waits until the consumer has its position. */
    void join() {
      eventually(
          () -> consumer.poll(Duration.ofMillis(50)).isEmpty() && !consumer.assignment().isEmpty());
      consumer.assignment().forEach(consumer::position);
    }

    List<String> read() {
      return readUntil(LAST);
    }

    /** What is admitted up to the end of the batch that holds this value. */
    List<String> readUntil(String value) {
      List<String> admitted = new ArrayList<>();
      seen.clear();
      eventually(
          () -> {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
              if (record.value() != null) {
                seen.add(record.value());
              }
              if (fenced.admit(record)) {
                admitted.add(record.value());
              }
            }
            return seen.contains(value);
          });
      return admitted;
    }
  }
}
