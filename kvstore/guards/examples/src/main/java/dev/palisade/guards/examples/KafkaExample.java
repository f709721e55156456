package dev.palisade.guards.examples;

import static java.time.Duration.ofSeconds;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.guards.kafka.FencedPartitions;
import dev.palisade.guards.kafka.FencedRecords;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Two workers write to a Kafka topic, and its consumer skips the record of the one that lost its
 * lock.
 *
 * <p>Arguments: the endpoints of a cluster, and the address of a Kafka broker.
 */
public final class KafkaExample {
  private static final String TOPIC = "reports";
  private static final String LATE = "late, from worker-1";

  private KafkaExample() {}

  public static void main(String[] args) throws ExecutionException, InterruptedException {
    Map<String, Object> broker = Map.of("bootstrap.servers", args[1]);
    try (PalisadeClient client = PalisadeClient.builder().endpoints(args[0].split(",")).build();
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(broker, new StringSerializer(), new StringSerializer())) {
      // The first worker gets the lock, and writes.
      AcquireOptions worker1 = AcquireOptions.standard().holder("worker-1");
      LockHandle first = client.locks().acquire("kafka-report", worker1);
      takeOver(producer, first.token());
      write(producer, first.token(), "from worker-1");

      // It stops, as in a long garbage collection, and its lease ends after ten seconds. This line
      // ends the lease at once, so that you do not have to wait.
      client.leases().revoke(first.lease());

      // The second worker gets the lock, and writes.
      AcquireOptions worker2 = AcquireOptions.standard().holder("worker-2");
      LockHandle second = client.locks().acquire("kafka-report", worker2);
      takeOver(producer, second.token());
      write(producer, second.token(), "from worker-2");

      // The first one continues, and does not know that it lost the lock.
      write(producer, first.token(), LATE);
      second.close();
      read(client, args[1]);
    }
  }

  /** Announces the token in every partition, once for each new lock. */
  private static void takeOver(KafkaProducer<String, String> producer, FenceToken token)
      throws ExecutionException, InterruptedException {
    for (Future<RecordMetadata> sent : FencedRecords.takeOver(producer, TOPIC, token)) {
      sent.get();
    }
  }

  private static void write(KafkaProducer<String, String> producer, FenceToken token, String text)
      throws ExecutionException, InterruptedException {
    producer.send(FencedRecords.with(token, new ProducerRecord<>(TOPIC, "today", text))).get();
    System.out.println("sent: " + text);
  }

  /** Kafka takes every record, so the consumer decides. */
  private static void read(PalisadeClient client, String broker) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", broker,
            "group.id", "readers",
            "auto.offset.reset", "earliest",
            "enable.auto.commit", "false");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      FencedPartitions fenced = new FencedPartitions("kafka-report", consumer);
      fenced.afterDeletionContinueWith(
          () -> client.fences().state("kafka-report").state().orElseThrow().currentToken());
      consumer.subscribe(List.of(TOPIC), fenced);
      boolean isAtEnd = false;
      while (!isAtEnd) {
        for (ConsumerRecord<String, String> record : consumer.poll(ofSeconds(1))) {
          if (fenced.admit(record)) {
            System.out.println("processed: " + record.value());
          } else if (record.value() != null) {
            System.out.println("skipped: " + record.value());
          }
          isAtEnd |= LATE.equals(record.value());
        }
        consumer.commitSync(fenced.position()); // Also commits the highest token.
      }
    }
  }
}
