import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.compatibility.libraries.ScriptedPartition;
import dev.palisade.guards.kafka.FencedPartitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/** Reads a topic through the guard. */
public class Topics {
  public static void aStaleRecordIsSkippedAndTheTokenCommitted() throws Exception {
    ScriptedPartition consumer = new ScriptedPartition("4 4:a 9 4:stale 9:b");
    FencedPartitions fenced = new FencedPartitions("report", consumer);
    assertThat(read(consumer, fenced)).containsExactly("a", "b");
    assertThat(fenced.position().values()).containsExactly(new OffsetAndMetadata(5, "palisade:9"));
  }

  public static void transactionsOutliveTheAnnouncement() throws Exception {
    ScriptedPartition consumer =
        new ScriptedPartition("x x 9:read - 9:a - 4:stale - 9:b").committedAt(3, "palisade:9");
    assertThat(read(consumer)).containsExactly("a", "b");
  }

  public static void theFirstTransactionMayAbort() throws Exception {
    ScriptedPartition consumer = new ScriptedPartition("- - 9 9:a - 4:stale");
    assertThat(read(consumer)).containsExactly("a");
  }

  public static void transactionsNeedNoAnnouncement() throws Exception {
    ScriptedPartition consumer = new ScriptedPartition("4:a - 9:b - 4:stale");
    assertThat(read(consumer)).containsExactly("a", "b");
  }

  public static void aNewGroupStartsAfterRetention() throws Exception {
    ScriptedPartition consumer = new ScriptedPartition("x x 9:a 4:stale 9:b");
    assertThat(read(consumer)).containsExactly("a", "b");
  }

  private static List<String> read(ScriptedPartition consumer) {
    return read(consumer, new FencedPartitions("report", consumer));
  }

  private static List<String> read(ScriptedPartition consumer, FencedPartitions fenced) {
    fenced.onPartitionsAssigned(consumer.assignment());
    List<String> admitted = new ArrayList<>();
    for (ConsumerRecord<String, String> record : consumer.poll(Duration.ZERO)) {
      if (fenced.admit(record)) {
        admitted.add(record.value());
      }
    }
    return admitted;
  }
}
