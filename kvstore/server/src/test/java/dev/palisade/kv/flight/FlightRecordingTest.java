package dev.palisade.kv.flight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.EndedCall;
import dev.palisade.proto.kv.NodeEvent;
import dev.palisade.proto.kv.RoleEvent;
import dev.palisade.proto.kv.Stage;
import dev.palisade.proto.kv.StageTime;
import dev.palisade.proto.kv.VerdictEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("the JVM has one small buffer for the recordings of all nodes")
class FlightRecordingTest {
  private static final NodeEvent SLOW =
      NodeEvent.newBuilder()
          .setAtMillis(5_000)
          .setCall(
              EndedCall.newBuilder()
                  .setOperation("put")
                  .setTookNanos(300_000_000)
                  .addStages(
                      StageTime.newBuilder()
                          .setStage(Stage.DURABLE_AT_MAJORITY)
                          .setAfterNanos(299_000_000)
                          .setNode(3)))
          .build();

  /** The nodes of other tests record into the same buffer, as node 1. */
  private static List<RecordedEvent> named(List<RecordedEvent> events, String name) {
    return events.stream()
        .filter(each -> each.getEventType().getName().equals(name) && each.getInt("node") == 2)
        .toList();
  }

  @Test
  void slowCallsElectionsAndVerdictsAreInTheRecordingAndAStormIsCut(@TempDir Path folder)
      throws IOException {
    try (FlightRecording flight = new FlightRecording(2, folder.resolve("flight"))) {
      flight.add(SLOW);
      assertThat(flight.content()).as("before the start").isEmpty();
      flight.start(
          List.of(
              NodeEvent.newBuilder()
                  .setRole(RoleEvent.newBuilder().setRole("leader").setLeader(2).setTerm(9))
                  .build()));
      for (int i = 0; i < 1_000; i++) {
        flight.add(SLOW);
      }
      flight.add(
          NodeEvent.newBuilder()
              .setVerdict(
                  VerdictEvent.newBuilder().setKind("disk").setSentence("n3 has a slow disk"))
              .build());
      Path copy = Files.write(folder.resolve("copy.jfr"), flight.content());
      List<RecordedEvent> events = RecordingFile.readAllEvents(copy);
      assertThat(named(events, "palisade.Call"))
          .hasSize(100)
          .allSatisfy(
              call -> {
                assertThat(call.getDuration("durableAtMajority")).isEqualTo(Duration.ofMillis(299));
                assertThat(call.getInt("majorityNode")).isEqualTo(3);
              });
      assertThat(named(events, "palisade.Role"))
          .singleElement()
          .satisfies(role -> assertThat(role.getLong("term")).isEqualTo(9));
      assertThat(named(events, "palisade.Finding"))
          .singleElement()
          .satisfies(
              found -> assertThat(found.getString("evidence")).isEqualTo("n3 has a slow disk"));
    }
  }

  /** The JVM has one buffer for all recordings, so theirs could contain passwords. */
  @Test
  void whatAnOperatorRecordsBesidesIsLeftOut(@TempDir Path folder) throws IOException {
    try (Recording operators = new Recording();
        FlightRecording flight = new FlightRecording(2, folder.resolve("flight"))) {
      operators.setToDisk(false);
      operators.enable("jdk.InitialEnvironmentVariable");
      operators.enable("jdk.InitialSystemProperty");
      operators.start();
      flight.start(List.of());
      flight.add(SLOW);
      Path copy = Files.write(folder.resolve("copy.jfr"), flight.content());

      List<RecordedEvent> events = RecordingFile.readAllEvents(copy);
      assertThat(named(events, "palisade.Call")).hasSize(1);
      assertThat(events)
          .extracting(event -> event.getEventType().getName())
          .isSubsetOf(
              "palisade.Call",
              "palisade.Role",
              "palisade.Finding",
              "jdk.GarbageCollection",
              "jdk.CPULoad");
    }
  }
}
