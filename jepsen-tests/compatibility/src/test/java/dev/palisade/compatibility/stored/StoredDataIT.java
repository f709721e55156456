package dev.palisade.compatibility.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.compatibility.Breaks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's program opens the files of every release, and answers as that release did. */
class StoredDataIT {
  private static final String RELEASES = "dev.palisade.compatibility.stored.Fixture#all";

  private final Path folder;
  private final Program today;

  StoredDataIT(@TempDir Path folder) {
    this.folder = folder;
    today = Program.today(folder);
  }

  /** The data folder of every release, and the backup and the archive of the newest. */
  static List<Arguments> mainSources() throws IOException {
    return sources(true);
  }

  static List<Arguments> otherSources() throws IOException {
    return sources(false);
  }

  private static List<Arguments> sources(boolean areMain) throws IOException {
    List<Arguments> sources = new ArrayList<>();
    for (Source source : Source.values()) {
      List<Fixture> releases = Fixture.with(source.answersFile());
      for (Fixture release : releases) {
        boolean isMain =
            source == Source.DATA_FOLDER
                || (release.equals(releases.getLast())
                    && (source == Source.BACKUP || source == Source.ARCHIVE));
        if (isMain == areMain) {
          sources.add(Arguments.of(release, source));
        }
      }
    }
    return sources;
  }

  static List<Fixture> newestConversation() throws IOException {
    return List.of(Fixture.with(Fixture.CONVERSATION).getLast());
  }

  static List<Fixture> earlierConversations() throws IOException {
    List<Fixture> all = Fixture.with(Fixture.CONVERSATION);
    return all.subList(0, all.size() - 1);
  }

  static List<Fixture> foundings() throws IOException {
    return Fixture.with(Fixture.FOUNDING);
  }

  static List<Fixture> exports() throws IOException {
    return Fixture.with(Fixture.EXPORT);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("mainSources")
  @Execution(ExecutionMode.CONCURRENT)
  void aNodeStartsFromTheFilesAndGivesTheRecordedAnswers(Fixture release, Source source)
      throws Exception {
    List<String> lines = release.read(source.answersFile());

    try (OpenedCopy node =
        OpenedCopy.of(today, release, source, Long.parseLong(lines.getFirst()))) {
      if (source == Source.DATA_FOLDER && release.has(Fixture.EXPORT)) {
        assertThat(withoutMarks(today.asAdmin(node.address(), "export").lines()))
            .isEqualTo(withoutMarks(release.read(Fixture.EXPORT).stream()));
      }
      assertAnswers(node, release, source.answersFile());
    }

    if (source == Source.DATA_FOLDER) {
      assertThat(today.run("audit verify data/audit"))
          .as("the node continues the chain of the old audit log")
          .returns(0, Program.Ended::exitCode);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("newestConversation")
  @Execution(ExecutionMode.CONCURRENT)
  void aNewClusterAnswersEtcdsCallsAndTransactionsAsTheReleaseDid(Fixture release)
      throws Exception {
    try (OpenedCopy node = OpenedCopy.empty(today, release)) {
      assertAnswers(node, release, Fixture.CONVERSATION);
    }
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("otherSources")
  @Execution(ExecutionMode.CONCURRENT)
  void soDoesANodeThatStartsFromAnyOtherFile(Fixture release, Source source) throws Exception {
    aNodeStartsFromTheFilesAndGivesTheRecordedAnswers(release, source);
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}")
  @MethodSource("earlierConversations")
  @Execution(ExecutionMode.CONCURRENT)
  void aNewClusterAlsoAnswersAsTheEarlierReleasesDid(Fixture release) throws Exception {
    aNewClusterAnswersEtcdsCallsAndTransactionsAsTheReleaseDid(release);
  }

  private static void assertAnswers(OpenedCopy node, Fixture release, String file)
      throws Exception {
    List<String> lines = release.read(file);
    List<Breaks.Rewrite> rewrites = Breaks.read().rewrites(release.toString());
    RevisionGap gap = new RevisionGap(node.startRevision());
    for (int at = 1; at < lines.size(); at++) {
      String line = lines.get(at);
      for (Breaks.Rewrite rewrite : rewrites) {
        line = rewrite.apply(line);
      }
      String[] recorded = line.split("\t", 3);
      String question = gap.forToday(recorded[1]);
      assertThat(gap.closedIn(node.answer(recorded[0], question), recorded[2]))
          .as(
              "%s:%d of release %s, asked by %s: %s",
              file, at + 1, release, recorded[0], recorded[1])
          .isEqualTo(recorded[2]);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("exports")
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("long")
  void anExportIsImportedExceptForItsLeasedKeys(Fixture release) throws Exception {
    List<String> exported = release.read(Fixture.EXPORT);
    Files.write(folder.resolve("keys.jsonl"), exported);

    try (OpenedCopy node = OpenedCopy.empty(today, release)) {
      today.asAdmin(node.address(), "import keys.jsonl");

      assertThat(withoutMarks(today.asAdmin(node.address(), "export").lines()))
          .isEqualTo(withoutMarks(exported.stream().filter(line -> !line.contains("\"lease\":"))))
          .hasSizeLessThan(exported.size())
          .anyMatch(line -> line.contains("key_base64") && line.contains("value_base64"));
    }
  }

  @Test
  void everyRewriteOfABreakChangesARecordedLine() throws IOException {
    Set<String> unused = new HashSet<>();
    Set<String> used = new HashSet<>();
    for (Fixture release : Fixture.with(Fixture.CONVERSATION)) {
      String recorded =
          release.read(Fixture.CONVERSATION)
              + "\n"
              + release.read(Source.DATA_FOLDER.answersFile());
      for (Breaks.Rewrite rewrite : Breaks.read().rewrites(release.toString())) {
        (rewrite.apply(recorded).equals(recorded) ? unused : used).add(rewrite.toString());
      }
    }

    assertThat(used).containsAll(unused);
  }

  /** Releases up to 0.5.0 do not mark the first and the last line of an export. */
  private static List<String> withoutMarks(Stream<String> export) {
    return export.map(line -> line.replaceFirst(",\"export\":\"(first|last)\"}$", "}")).toList();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource(RELEASES)
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("long")
  void commandsReportTheSameAboutLogStateBackupsAuditLogAndHistory(Fixture release)
      throws Exception {
    release.unpack(folder);

    for (String line : release.read(Fixture.REPORTS)) {
      Report then = Report.parse(line);
      Report now = Report.of(today, then.command());

      Map<String, String> values = now.values();
      then.values()
          .forEach(
              (path, value) ->
                  assertThat(values.get(path))
                      .as("%s of '%s' on release %s", path, then.command(), release)
                      .isEqualTo(value));
      assertThat(now.exitCode()).as("exit code of '%s'", then.command()).isEqualTo(then.exitCode());
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource(RELEASES)
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("long")
  void theOldAuthorityRenewsItsCertificates(Fixture release) throws Exception {
    release.unpack(folder);
    CertificateDates.lift(folder.resolve("certs"));

    String renewed = today.require("certs rotate --dir .");

    assertThat(renewed).contains("node-1", "client-worker-1", "client-visitor");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource(RELEASES)
  void theFileOfALocalClusterNamesTheSameNodes(Fixture release) throws IOException {
    release.unpack(folder);

    assertThat(Internals.localCluster(folder.resolve("local")))
        .isEqualTo(release.read(Fixture.LOCAL_CLUSTER));
  }

  /** A node that cannot read this record starts all the same, but turns a late founder away. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("foundings")
  void theRecordOfAFoundingNamesTheSameClusterAndCharter(Fixture release) throws IOException {
    release.unpack(folder);

    assertThat(MemberFolders.foundingsIn(folder)).isEqualTo(release.read(Fixture.FOUNDING));
  }
}
