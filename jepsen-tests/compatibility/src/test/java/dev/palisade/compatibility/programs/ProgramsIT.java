package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's build offers everything that any release has offered. */
class ProgramsIT {
  private static final String MODULE = "jepsen-tests/compatibility";
  private static final Checkout TODAY = Checkout.today();
  private static final Path RELEASED = TODAY.root().resolve(MODULE).resolve("released");

  /**
   * Release 0.1.0 broke programs of this earlier one, and not everything could be restored. Its
   * folder lists what stays broken. No other release has such a list.
   */
  private static final String BEFORE_THE_PROMISE = "8373886";

  @TempDir private static Path described;
  private static JavaApi libraries = new JavaApi(Map.of());

  @BeforeAll
  static void describeToday(@TempDir Path scratch) throws IOException, InterruptedException {
    Description.write(TODAY, described, scratch);
    libraries = JavaApi.of(TODAY);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("releases")
  void javaProgramsStillLinkAndCompile(String release, @TempDir Path scratch) throws IOException {
    JavaApi earlier = JavaApi.read(programs(release).resolve("java"));
    assertThat(earlier.artifacts()).isNotEmpty();
    assertBreaksNothing(release, "java", earlier.breaksIn(libraries, scratch));
  }

  @Test
  void everyNewPublicTypeIsMeantToBePromised() throws IOException {
    Path list = RELEASED.resolveSibling("unreleased/public-types.txt");
    JavaApi newest = JavaApi.read(programs(numberedReleases().getLast()).resolve("java"));

    assertThat(libraries.typesAddedSince(newest))
        .as("new public types; list each in %s, or move it to an internal package", list)
        .containsExactlyInAnyOrderElementsOf(
            Files.readAllLines(list).stream().filter(line -> !line.startsWith("#")).toList());
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("records")
  void everyRecordedFactStillHolds(String release, String file) throws IOException {
    Facts earlier = Facts.read(programs(release).resolve(file));
    assertBreaksNothing(release, file, earlier.breaksIn(Facts.read(described.resolve(file))));
  }

  @Test
  void everyDefaultIsThatOfTheNewestRelease() throws IOException {
    List<Facts> recorded = new ArrayList<>();
    for (String release : numberedReleases()) {
      recorded.add(Facts.read(programs(release).resolve(DefaultFacts.FILE)));
    }
    Facts today = Facts.read(described.resolve(DefaultFacts.FILE));
    assertThat(DefaultFacts.newestOf(recorded).breaksIn(today))
        .as("changed defaults; programs rely on them, so put the new value behind a flag")
        .isEmpty();
  }

  @Test
  void theChartKeepsTheNamesOfItsObjectsAndClaims(@TempDir Path scratch) throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "helm"))),
        "helm is not on the PATH");
    Facts today = ChartFacts.objects(TODAY, scratch);

    assertThat(programs("0.4.0").resolve(ChartFacts.OBJECTS)).isNotEmptyFile();
    for (String release : numberedReleases()) {
      Path record = programs(release).resolve(ChartFacts.OBJECTS);
      if (Files.exists(record)) {
        assertBreaksNothing(release, ChartFacts.OBJECTS, Facts.read(record).breaksIn(today));
      }
    }
  }

  @Test
  void theFirstReleasesHaveRecords() throws IOException {
    assertThat(releases()).contains("0.1.0", "0.2.0", "0.3.0", "0.4.0", BEFORE_THE_PROMISE);
  }

  @Test
  void everyOfferedArtifactIsBuiltBeforeTheseTests() throws IOException {
    assertThat(TODAY.inPom(MODULE, "dependencies/dependency/artifactId"))
        .as("dependencies in %s/pom.xml", MODULE)
        .containsAll(TODAY.offeredArtifacts());
  }

  @Test
  void theEarlierNameOfTheClientLeadsToTheClient() throws IOException {
    String module = TODAY.module("palisade-kvstore-client");
    assertThat(TODAY.inPom(module, "distributionManagement/relocation/artifactId"))
        .containsExactly("palisade-client");
    assertThat(TODAY.inPom(module, "properties/module.internal")).doesNotContain("true");
  }

  private static void assertBreaksNothing(String release, String record, Collection<String> breaks)
      throws IOException {
    Path list = programs(release).resolve("broken").resolve(record.replace(".txt", "") + ".txt");
    Set<String> known =
        release.equals(BEFORE_THE_PROMISE) && Files.exists(list)
            ? Facts.read(list).lines()
            : Set.of();
    List<String> found = breaks.stream().filter(each -> !known.contains(each)).toList();
    assertThat(found)
        .withFailMessage(
            "this build breaks programs of release %s (%s); keep the old form beside the new one:%n  %s",
            release, record, String.join("\n  ", found))
        .isEmpty();
    assertThat(breaks)
        .as("breaks that %s lists; remove those that are repaired", list)
        .containsAll(known);
  }

  static List<String> releases() throws IOException {
    return namesIn(RELEASED).stream().filter(each -> Files.isDirectory(programs(each))).toList();
  }

  /** The oldest comes first. */
  static List<String> numberedReleases() throws IOException {
    return releases().stream()
        .filter(each -> !each.equals(BEFORE_THE_PROMISE))
        .sorted(Comparator.comparing(Version::parse))
        .toList();
  }

  static List<String[]> records() throws IOException {
    List<String[]> records = new ArrayList<>();
    for (String release : releases()) {
      namesIn(programs(release)).stream()
          .filter(file -> file.endsWith(".txt") && !file.equals(DefaultFacts.FILE))
          .forEach(file -> records.add(new String[] {release, file}));
    }
    return records;
  }

  static Path programs(String release) {
    return RELEASED.resolve(release).resolve("programs");
  }

  private static List<String> namesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
