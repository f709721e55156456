package dev.palisade.compatibility.stored;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.raft.FoundingNode;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The fixtures of the newest release contain everything that this release could store, by the lists
 * in its own code. If a test fails for a new release, extend {@code round.script} and record it
 * again before you commit it.
 */
class FixtureCoverageTest {
  /**
   * Outcome 16, a compacted revision, answers only reads before feature level 4. The leader refuses
   * an unknown caller (reason 0) before it writes an entry, unless the credential is revoked just
   * between the two, which the recorder cannot arrange; the generated log "callers" has such
   * entries. Command 62, the end of idle sessions, and outcome 63, lack of room, need a limit that
   * is reached, which would make the fixtures large; the generated logs have both.
   */
  private static final Set<String> NOT_IN_A_REAL_RUN =
      Set.of("outcome 16", "denied for reason 0", "command 62", "outcome 63");

  /** Further rows of the releases that have feature level 3, and with it command 60. */
  private static final List<String> ROWS_OF_LEVEL_3 =
      List.of("meta row 2", "row of access of kind 3", "row of access of kind 4");

  /** It takes a mebibyte of keys, so only {@link Source#FOUNDED} has this table. */
  private static final String PARTS_OF_CHANGES = "table 17";

  /** Rows that the code has in no list. */
  private static final List<String> OTHER_ROWS =
      List.of(
          "meta row 0",
          "meta row 1",
          "meta row 3",
          "live version",
          "tombstone",
          "head of a session",
          "kept answers",
          "place that holds",
          "place that waits",
          "row of access of kind 0",
          "row of access of kind 1",
          "row of access of kind 2");

  @Test
  void theLogsHaveEveryKindOfEntryOutcomeAndRowThatARealRunCanProduce() throws IOException {
    Fixture newest = Fixture.all().getLast();
    RecordedLog log = RecordedLog.parse(newest.read(Fixture.RESTORED_LOG));

    Set<String> found = Coverage.of(log.lastRows());
    log.steps().forEach(step -> found.addAll(Coverage.of(step)));
    RecordedLog.parse(newest.read(Fixture.FIRST_LOG))
        .steps()
        .forEach(step -> found.addAll(Coverage.of(step)));

    Set<String> expected = new TreeSet<>(newest.read(Fixture.KINDS));
    expected.addAll(OTHER_ROWS);
    if (expected.contains("command 60")) {
      expected.addAll(ROWS_OF_LEVEL_3);
    }
    if (expected.contains("command 80")) {
      expected.add("meta row 6"); // Feature level 5 also has the last id of a lease.
    }
    if (expected.contains("command 83")) {
      expected.add("meta row 7"); // Feature level 15 also has the last barred id.
    }
    expected.remove(PARTS_OF_CHANGES);
    found.remove("meta row 17"); // A pause of the recorder leaves it; a generated log always does.
    expected.removeAll(notInARealRunOf(newest));
    if (expected.contains("command 70")) {
      expected.add("outcome 16"); // A whole transaction can name a compacted revision.
    }
    assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void everyCommandAlsoComesAfterTheLastFlush() throws IOException {
    Fixture newest = Fixture.all().getLast();
    long flushedIndex =
        newest.read(Fixture.REPORTS).stream()
            .map(Report::parse)
            .filter(report -> report.command().startsWith("inspect state"))
            .mapToLong(report -> Long.parseLong(report.values().get("/0/applied_index")))
            .findFirst()
            .orElseThrow();

    Set<String> found = new TreeSet<>();
    RecordedLog.parse(newest.read(Fixture.RESTORED_LOG)).steps().stream()
        .filter(step -> step.entry().index() > flushedIndex)
        .forEach(step -> found.addAll(Coverage.of(step)));

    Set<String> absent = notInARealRunOf(newest);
    assertThat(found)
        .containsAll(
            newest.read(Fixture.KINDS).stream()
                .filter(kind -> kind.startsWith("command") && !absent.contains(kind))
                .toList());
  }

  @Test
  void theRestoredLogStartsFromTheRowThatBeginsAnEpoch() throws IOException {
    RecordedLog log = RecordedLog.parse(Fixture.all().getLast().read(Fixture.RESTORED_LOG));

    assertThat(Coverage.of(log.firstRows())).contains("meta row 4");
  }

  @Test
  void aGeneratedLogDeniesAnUnknownCaller() throws IOException {
    List<String> results = Fixture.all().getLast().read(Fixture.LIMITS_RESULTS);

    // Version 1, outcome 41, reason 0.
    assertThat(results).anyMatch(result -> result.contains("last \"\\001)\\000"));
  }

  @Test
  void theGeneratedLogsHaveTheKindsThatNeedAFullLimitIfTheReleaseHasThem() throws IOException {
    Fixture newest = Fixture.all().getLast();
    List<String> kinds = newest.read(Fixture.KINDS);

    // Version 1, the flag of the leader's own commands, command 62.
    assertThat(newest.read(Fixture.LIMITS).stream().anyMatch(line -> line.contains(": 1 8 62 ")))
        .isEqualTo(kinds.contains("command 62"));
    assertThat(newest.read(Fixture.LIMITS_RESULTS).stream().anyMatch(line -> line.contains("63=")))
        .isEqualTo(kinds.contains("outcome 63"));
  }

  @Test
  void theConversationMakesEveryCallOfEtcdThatHasALastingAnswer() throws Exception {
    Fixture newest = Fixture.all().getLast();
    String conversation = String.join("\n", newest.read(Fixture.CONVERSATION));

    Stream<String> calls =
        newest.schema(Fixture.ETCD_SCHEMA).stream()
            .flatMap(file -> file.getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .map(method -> method.getService().getName() + "/" + method.getName());

    // These are refused, need a second node, or describe the node's files.
    assertThat(calls.filter(call -> !conversation.contains(" " + call + " ")))
        .containsExactlyInAnyOrder(
            "Cluster/MemberAdd",
            "Cluster/MemberUpdate",
            "Maintenance/Downgrade",
            "Cluster/MemberRemove",
            "Cluster/MemberPromote",
            "Maintenance/MoveLeader",
            "Maintenance/Status",
            "Maintenance/Hash",
            "Maintenance/Snapshot");
  }

  @Test
  void anArchiveHasAFileOfSeveralChunks(@TempDir Path folder) throws IOException {
    Fixture.all().getLast().unpack(folder);

    try (Stream<Path> objects = Files.walk(folder.resolve("archive.large"))) {
      assertThat(objects.map(Path::toString))
          .anyMatch(name -> name.matches(".*-0{15}1-\\d+\\.blob"));
    }
  }

  @Test
  void aGeneratedLogRisesThroughEveryLevelUpToThatOfTheRealClusters() throws IOException {
    Fixture newest = Fixture.all().getLast();
    int level =
        RecordedLog.parse(newest.read(Fixture.FIRST_LOG)).entries().stream()
            .filter(entry -> entry.kind() == LogEntry.MEMBERSHIP)
            .mapToInt(entry -> entry.payload().byteAt(1))
            .max()
            .orElseThrow();

    assertThat(level).isGreaterThanOrEqualTo(9);
    assertRisesTo(level, newest.read(Fixture.LIMITS));
  }

  @Test
  void theScriptForTheNextReleaseRisesToTodaysLevel() throws IOException {
    assertRisesTo(FeatureLevel.newest(), Recording.resource(Fixture.LIMITS));
  }

  private static void assertRisesTo(int level, List<String> script) {
    List<String> rising = GeneratedLog.logsOf(script).get("levels that rise over stored data");

    assertThat(levelsIn(rising)).isEqualTo(IntStream.rangeClosed(2, level).boxed().toList());
    assertThat(levelsIn(script).getFirst()).as("the level of the other logs").isEqualTo(level);
  }

  private static List<Integer> levelsIn(List<String> lines) {
    String head = "1 kind 2 : 0x01";
    return lines.stream()
        .filter(line -> line.startsWith(head))
        .map(line -> Integer.parseInt(line, head.length(), head.length() + 2, 16))
        .toList();
  }

  @Test
  void foldersAndBackupsHaveBlobFiles(@TempDir Path folder) throws IOException {
    Fixture.all().getLast().unpack(folder);

    for (String name : List.of("data", "founded", "archive.encrypted")) {
      assertThat(folder.resolve(name)).isDirectoryRecursivelyContaining("glob:**.blob");
    }
    assertThat(folder.resolve("backup")).content(ISO_8859_1).containsPattern("\\d{6}\\.blob");
  }

  @Test
  void theFoundedFolderHasItsCharterAndARevisionInParts(@TempDir Path folder) throws IOException {
    Fixture.all().getLast().unpack(folder);
    Path data = folder.resolve(Source.FOUNDED.label());

    assertThat(Internals.founding(data)).endsWith("token 'frozen', data ''");
    assertThat(Coverage.of(Internals.rowsOf(data))).contains(PARTS_OF_CHANGES);
  }

  @Test
  void theConvertedFolderHasWhatEtcdHadOnlyLogged(@TempDir Path folder) throws IOException {
    Fixture newest = Fixture.all().getLast();
    newest.unpack(folder);
    Path data = folder.resolve(Source.CONVERTED.label());

    assertThat(data.resolve("takeover/record")).isNotEmptyFile();
    assertThat(data.resolve("takeover/copy")).doesNotExist();
    assertThat(Coverage.of(Internals.rowsOf(data))).contains("meta row 16");
    String ofEtcd = Files.exists(data.resolve("takeover/retired")) ? "outdated-etcd" : "member";
    assertThat(data.resolve(ofEtcd + "/snap/db"))
        .content(ISO_8859_1)
        .contains("mutex/7")
        .doesNotContain(MemberFolders.ONLY_LOGGED);
    assertThat(newest.read(Source.CONVERTED.answersFile()))
        .anyMatch(line -> line.contains(MemberFolders.ONLY_LOGGED));
  }

  @Test
  void theUnfinishedTakeoverHasNoNodeAndItsAnswersDependOnItsVote(@TempDir Path folder)
      throws IOException {
    Fixture newest = Fixture.all().getLast();
    newest.unpack(folder);
    Path data = folder.resolve(Source.UNFINISHED_TAKEOVER.label());
    byte[] vote = Files.readAllBytes(data.resolve("bootstrap/vote"));
    long votedId = FoundingNode.parseFrom(ByteBuffer.wrap(vote).position(8)).getClusterId();

    assertThat(data.toFile().list()).containsOnly("member", "proxy", "takeover", "bootstrap");
    assertThat(data.resolve("takeover").toFile().list()).contains("record", "copy");
    assertThat(newest.read(Source.UNFINISHED_TAKEOVER.answersFile()))
        .anyMatch(
            line ->
                line.contains("cluster_id: " + votedId + " ")
                    && line.contains(MemberFolders.ONLY_LOGGED));
  }

  @Test
  void theSnapshotForEtcdIsADatabaseOfBboltThatBringsItsFencesBack(@TempDir Path folder)
      throws IOException {
    Fixture newest = Fixture.all().getLast();
    newest.unpack(folder);
    byte[] file = Files.readAllBytes(folder.resolve(Source.ETCD_SNAPSHOT.backupArguments()));

    assertThat(HexFormat.of().formatHex(file, 16, 20)).as("the magic number").isEqualTo("edda0ced");
    assertThat(newest.read(Source.ETCD_SNAPSHOT.answersFile()))
        .anyMatch(line -> line.contains("list_fences") && line.contains("2/guarded/"))
        .anyMatch(line -> line.startsWith("moved-1:") && line.contains("value: \"three\""));
  }

  @Test
  @Tag("long")
  void todaysCodeKnowsEveryKindOfEveryRelease() throws IOException {
    for (Fixture release : Fixture.all()) {
      assertThat(Internals.kinds()).containsAll(release.read(Fixture.KINDS));
    }
  }

  /**
   * From feature level 5 on, command 80 replaces command 3, which the older releases' logs have.
   */
  private static Set<String> notInARealRunOf(Fixture release) throws IOException {
    Set<String> kinds = new TreeSet<>(NOT_IN_A_REAL_RUN);
    if (release.read(Fixture.KINDS).contains("command 80")) {
      kinds.addAll(List.of("command 3", "outcome 3"));
    }
    return kinds;
  }
}
