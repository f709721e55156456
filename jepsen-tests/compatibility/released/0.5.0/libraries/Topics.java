import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.compatibility.libraries.ScriptedPartition;
import dev.palisade.guards.kafka.FencedPartitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Reads a topic through the guard. */
public class Topics {
  public static void aResetOfOffsetsLetsNoStaleRecordIn() throws Exception {
    ScriptedPartition consumer = new ScriptedPartition("4 9 4:stale 9:a").committedAt(2, "");
    assertThat(read(consumer)).containsExactly("a");
  }

  public static void recordsThatWereDeletedUnreadAreRefused() throws Exception {
    ScriptedPartition consumer = new ScriptedPartition("x x 4:stale 9:a");
    assertThatThrownBy(() -> read(consumer)).isInstanceOf(IllegalStateException.class);
  }

  public static void aGivenTokenStandsForDeletedRecords() throws Exception {
    ScriptedPartition consumer = new ScriptedPartition("x x 4:stale 9:a");
    FencedPartitions fenced = new FencedPartitions("report", consumer);
    assertThat(read(consumer, fenced.afterDeletionContinueWith(() -> 9))).containsExactly("a");
  }

  public static void whatCompactionLeavesIsRefused() throws Exception {
    ScriptedPartition consumer = new ScriptedPartition("- - 4:stale 9 9:a");
    assertThatThrownBy(() -> read(consumer)).isInstanceOf(IllegalStateException.class);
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
