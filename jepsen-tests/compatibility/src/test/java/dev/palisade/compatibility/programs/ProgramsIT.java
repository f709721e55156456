package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.compatibility.Breaks;
import dev.palisade.compatibility.NewestRelease;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's build offers what the newest release has offered, except for its {@link Breaks}. */
class ProgramsIT {
  private static final String MODULE = "jepsen-tests/compatibility";
  private static final Checkout TODAY = Checkout.today();
  private static final String JAVA = "java";

  @TempDir private static Path described;
  private static JavaApi libraries = new JavaApi(Map.of());

  @BeforeAll
  static void describeToday(@TempDir Path scratch) throws IOException, InterruptedException {
    Description.write(TODAY, described, scratch);
    libraries = JavaApi.of(TODAY);
  }

  @Test
  void javaProgramsStillLinkAndCompile(@TempDir Path scratch) throws IOException {
    JavaApi earlier = JavaApi.read(programs().resolve(JAVA));
    assertThat(earlier.artifacts()).isNotEmpty();
    assertOnlyListed(JAVA, earlier.breaksIn(libraries, ShownTypes.read(programs()), scratch));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("records")
  void everyRecordedFactStillHolds(String file) throws IOException {
    assertFactsHold(file, Facts.read(described.resolve(file)));
  }

  @Test
  void everyDefaultIsThatOfTheNewestRelease() throws IOException {
    everyRecordedFactStillHolds(DefaultFacts.FILE);
  }

  @Test
  void theChartKeepsTheNamesOfItsObjectsAndClaims(@TempDir Path scratch) throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "helm"))),
        "helm is not on the PATH");
    assertFactsHold(ChartFacts.OBJECTS, ChartFacts.objects(TODAY, scratch));
  }

  @Test
  void everyListedBreakNamesARecord() throws IOException {
    List<String> known = new ArrayList<>(records());
    known.addAll(List.of(JAVA, DefaultFacts.FILE, ChartFacts.OBJECTS, Breaks.ANSWERS));
    namesIn(Path.of("released")).forEach(release -> known.add(Breaks.ANSWERS + " of " + release));

    assertThat(Breaks.read().differences()).map(Breaks.Difference::record).isSubsetOf(known);
  }

  @Test
  void everyOfferedArtifactIsBuiltBeforeTheseTests() throws IOException {
    assertThat(TODAY.inPom(MODULE, "dependencies/dependency/artifactId"))
        .as("dependencies in %s/pom.xml", MODULE)
        .containsAll(TODAY.offeredArtifacts());
  }

  private static void assertFactsHold(String file, Facts today) throws IOException {
    assertOnlyListed(file, Facts.read(programs().resolve(file)).breaksIn(today));
  }

  private static void assertOnlyListed(String record, Collection<String> found) throws IOException {
    assertThat(found)
        .as(
            "breaks of '%s'; keep the old form, or list the break in %s if users gain by it",
            record, Breaks.FILE)
        .containsExactlyInAnyOrderElementsOf(Breaks.read().of(record));
  }

  static List<String> records() throws IOException {
    return namesIn(programs()).stream()
        .filter(file -> file.endsWith(".txt") && !file.equals(DefaultFacts.FILE))
        .toList();
  }

  private static Path programs() throws IOException {
    return NewestRelease.folder().resolve("programs");
  }

  private static List<String> namesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
