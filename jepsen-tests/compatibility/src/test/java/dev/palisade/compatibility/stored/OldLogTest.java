package dev.palisade.compatibility.stored;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An entry in an old log gives the same outcome and state hash for ever. Otherwise a node that
 * replays its log after an upgrade diverges from the others. If a test fails, put the new behaviour
 * behind a new feature level; never record a release again.
 */
class OldLogTest {
  static List<Arguments> recordedLogs() throws IOException {
    List<Arguments> logs = new ArrayList<>();
    for (Fixture release : Fixture.all()) {
      logs.add(Arguments.of(release, Fixture.FIRST_LOG));
      logs.add(Arguments.of(release, Fixture.RESTORED_LOG));
    }
    for (String name : List.of(Fixture.CONVERSATION_LOG, Fixture.CONVERTED_LOG)) {
      Fixture.with(name).forEach(release -> logs.add(Arguments.of(release, name)));
    }
    return logs;
  }

  static List<Arguments> generatedLogs() throws IOException {
    List<Arguments> logs = new ArrayList<>();
    for (Fixture release : Fixture.all()) {
      for (String name : GeneratedLog.logsOf(release.read(Fixture.LIMITS)).keySet()) {
        logs.add(Arguments.of(release, name));
      }
    }
    return logs;
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("recordedLogs")
  void everyEntryGivesItsOutcomeAndStateHash(Fixture release, String name) throws IOException {
    RecordedLog recorded = RecordedLog.parse(release.read(name));

    RecordedLog today = RecordedLog.replay(recorded.firstRows(), recorded.entries());

    for (RecordedLog.Step then : recorded.steps()) {
      RecordedLog.Step now = today.at(then.entry().index());
      String entry =
          "entry %d in %s of release %s, \"%s\""
              .formatted(then.entry().index(), name, release, show(then.entry().payload()));
      assertThat(show(now.outcome())).as("outcome of %s", entry).isEqualTo(show(then.outcome()));
      assertThat(now.stateHash()).as("state hash after %s", entry).isEqualTo(then.stateHash());
    }
    Map<String, String> rows = today.lastRows();

    recorded
        .lastRows()
        .forEach(
            (key, value) ->
                assertThat(rows.get(key))
                    .as("row %s after %s of release %s", key, name, release)
                    .isEqualTo(value));
    assertThat(rows.keySet()).isSubsetOf(recorded.lastRows().keySet());
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("recordedLogs")
  void oneBatchGivesTheSameOutcomesAndStateHash(Fixture release, String name) throws IOException {
    RecordedLog recorded = RecordedLog.parse(release.read(name));
    Internals.Machine machine = new Internals.Machine(recorded.firstRows());

    List<ByteString> outcomes = machine.apply(recorded.entries());

    for (int i = 0; i < outcomes.size(); i++) {
      RecordedLog.Step then = recorded.steps().get(i);
      assertThat(show(outcomes.get(i)))
          .as("outcome of entry %d in %s of release %s", then.entry().index(), name, release)
          .isEqualTo(show(then.outcome()));
    }
    assertThat(machine.stateHash()).isEqualTo(recorded.steps().getLast().stateHash());
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("generatedLogs")
  @Tag("long")
  void entriesAtLimitsGiveTheirOutcomesAndStateHash(Fixture release, String name)
      throws IOException {
    List<String> lines = GeneratedLog.logsOf(release.read(Fixture.LIMITS)).get(name);
    List<String> recorded = GeneratedLog.logsOf(release.read(Fixture.LIMITS_RESULTS)).get(name);

    List<String> today = GeneratedLog.run(lines);

    assertThat(recorded).hasSameSizeAs(lines);
    for (int i = 0; i < lines.size(); i++) {
      assertThat(today.get(i))
          .as("\"%s\" in the log \"%s\" of release %s", lines.get(i), name, release)
          .isEqualTo(recorded.get(i));
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("dev.palisade.compatibility.stored.Fixture#all")
  @Tag("long")
  void theSegmentsOfTheDataFolderHoldTheRecordedEntries(Fixture release, @TempDir Path folder)
      throws IOException {
    release.unpack(folder);

    assertThat(Internals.entriesOf(folder.resolve("data")))
        .isEqualTo(RecordedLog.parse(release.read(Fixture.RESTORED_LOG)).entries());
  }

  private static String show(ByteString bytes) {
    return TextFormat.escapeBytes(bytes);
  }
}
