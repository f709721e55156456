package dev.palisade.system.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.harness.workload.Workload;
import dev.palisade.harness.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class DocsTest {
  private static final String INDEX = "README.md";

  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]+)(?:#[^)]*)?\\)");
  private static final Pattern ANCHOR = Pattern.compile("\\]\\(([\\w./-]+\\.md)?#([^)]*)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  /** A row of a table of options. */
  private static final Pattern OPTION = Pattern.compile("^\\| `-");

  private static final Pattern NAMED_OPTION = Pattern.compile("`(--?[a-z][a-z-]*)");

  @Test
  void theReadmeNamesTheTwoCommandsToBeginWith() throws IOException {
    assertThat(read("README.md")).contains("\n./scripts/palisade demo ", "\n./mvnw verify ");
  }

  @Test
  void theWorkflowRunsTheseTwoCommands() throws IOException {
    assertThat(read(".github/workflows/build.yml"))
        .contains("run: ./scripts/palisade demo\n", "run: ./mvnw verify\n");
  }

  @Test
  void whatLandsHasPassedBothTiers() throws IOException {
    assertThat(read(".ci/run")).contains("\n./mvnw verify\n./mvnw verify -Plong\n");
    assertThat(read(".github/workflows/build.yml"))
        .contains("run: ./mvnw verify -Pboth -Dtests.skipNoGuarantee\n");
  }

  @Test
  void everyPageIsInTheIndexOfItsFolderAndEveryIndexInTheOneAbove() throws IOException {
    Path manual = Repository.root().resolve("docs");
    List<Path> pages = documents().stream().filter(page -> page.startsWith(manual)).toList();

    assertThat(pages)
        .map(page -> manual.relativize(page).getName(0).toString())
        .containsOnly("start", "etcd", "build", "operate", "reference", "internals");
    for (Path page : pages) {
      Path entry = page.endsWith(INDEX) ? Objects.requireNonNull(page.getParent()) : page;
      Path index = (manual.equals(entry.getParent()) ? manual : entry).resolveSibling(INDEX);
      assertThat(filesLinkedBy(index)).as("links of " + index).contains(page.normalize());
    }
  }

  @Test
  void theDependencyOfTheClientHasTheVersionThatThisCheckoutInstalls() throws IOException {
    String version =
        read("pom.xml")
            .lines()
            .filter(line -> line.contains("<version>"))
            .findFirst()
            .orElseThrow();
    for (String document : List.of("README.md", "docs/build/client.md")) {
      assertThat(read(document))
          .contains("<artifactId>palisade-client</artifactId>\n  " + version.strip());
    }
  }

  @Test
  void everyCommandThatIsNamedExistsWithItsFlags() throws IOException {
    CommandLine root = Run.allCommands();
    List<String> wrong = new ArrayList<>();
    int named = 0;
    for (Path document : documents()) {
      for (List<String> command : NamedCommands.in(Files.readString(document))) {
        named++;
        NamedCommands.unknown(root, command)
            .forEach(each -> wrong.add(document.getFileName() + ": " + each));
      }
    }
    assertThat(wrong).as("commands and flags that do not exist").isEmpty();
    assertThat(named).isGreaterThan(100);
  }

  @Test
  void aCommandOrAFlagThatDoesNotExistIsFound() {
    CommandLine root = Run.allCommands();
    String document =
        """
        Run `palisade member fire 3`, or `./scripts/palisade bench put --quickly`.
        ```
        $ token=$(palisade fence grant job --owner a) && palisade put k '--v; w' \\
            --fence job:$token --twice
        $ palisade --dir x lock job -- sort --reverse
        $ install -o palisade -m 0700 folder
        ```
        """;
    assertThat(NamedCommands.in(document))
        .flatMap(command -> NamedCommands.unknown(root, command))
        .containsExactly(
            "palisade member fire",
            "palisade bench --quickly",
            "palisade fence grant --owner",
            "palisade put --twice");
  }

  @Test
  void everyOptionOfAChaosRunIsInTheTableWithWhatHoldsUnlessItIsGiven() throws IOException {
    CommandLine root = Run.allCommands();
    CommandLine chaos = Objects.requireNonNull(root.getSubcommands().get("chaos"));
    CommandLine run = Objects.requireNonNull(chaos.getSubcommands().get("run"));
    List<String> rows =
        read("docs/internals/chaos.md").lines().filter(OPTION.asPredicate()).toList();
    for (CommandLine.Model.OptionSpec option : run.getCommandSpec().options()) {
      if (option.inherited() || option.usageHelp() || option.versionHelp()) {
        continue;
      }
      String standard = option.defaultValue();
      assertThat(rows)
          .as(option.longestName())
          .anyMatch(
              row ->
                  row.matches("\\|.*`" + option.longestName() + "[ `].*")
                      && (standard == null || row.endsWith(" | `" + standard + "` |")));
    }
    assertThat(rows)
        .allSatisfy(
            row ->
                assertThat(NAMED_OPTION.matcher(row.split("\\|", 3)[1]).results())
                    .allSatisfy(
                        named ->
                            assertThat(run.getCommandSpec().findOption(named.group(1)))
                                .as(row)
                                .isNotNull()));
  }

  @Test
  void everyWorkloadIsInTheTable() throws IOException {
    String chaos = read("docs/internals/chaos.md");
    for (Workload workload : Workloads.all()) {
      assertThat(chaos).contains("\n| `" + workload.name() + "` | ");
    }
  }

  @ParameterizedTest
  @MethodSource("documents")
  void everyLinkAndPictureIsAFile(Path document) throws IOException {
    assertThat(filesLinkedBy(document))
        .allSatisfy(file -> assertThat(file).as("in " + document).exists());
  }

  @ParameterizedTest
  @MethodSource("documents")
  void everyAnchorOfALinkIsAHeading(Path document) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (MatchResult link : ANCHOR.matcher(Files.readString(document)).results().toList()) {
      Path page = link.group(1) == null ? document : document.resolveSibling(link.group(1));
      if (!Files.exists(page) || !anchorsOf(page).contains(link.group(2))) {
        wrong.add(link.group());
      }
    }
    assertThat(wrong).as("links to no heading in " + document).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("documents")
  void noMachineOfOursIsNamed(Path document) throws IOException {
    assertThat(Files.readString(document))
        .as(document.toString())
        .doesNotContain("/root/", "/home/", "/tmp/", "/work/");
  }

  @Test
  void everyExampleInJavaIsPartOfASourceThatIsCompiled() throws IOException {
    Collection<String> sources = SourceTree.read().java().values();
    List<String> unknown = new ArrayList<>();
    SourceTree.documents()
        .forEach(
            (document, text) ->
                JAVA.matcher(text)
                    .results()
                    .map(example -> example.group(1))
                    .filter(example -> sources.stream().noneMatch(each -> isIn(each, example)))
                    .forEach(example -> unknown.add(document + ":\n" + example)));
    assertThat(unknown).isEmpty();
  }

  /** Whether a source contains these lines one after the other, all indented by the same width. */
  private static boolean isIn(String source, String example) {
    String first = example.substring(0, example.indexOf('\n'));
    if (!source.contains(first)) {
      return false;
    }
    return Pattern.compile("(?m)^( *)" + Pattern.quote(first) + "$")
        .matcher(source)
        .results()
        .anyMatch(
            found ->
                source.startsWith(example.replaceAll("(?m)^(?=.)", found.group(1)), found.start()));
  }

  private static List<Path> documents() throws IOException {
    try (Stream<Path> top = Files.list(Repository.root());
        Stream<Path> docs = Files.walk(Repository.root().resolve("docs"))) {
      return Stream.concat(top, docs).filter(path -> path.toString().endsWith(".md")).toList();
    }
  }

  private static List<Path> filesLinkedBy(Path document) throws IOException {
    return LINK.matcher(Files.readString(document))
        .results()
        .map(link -> link.group(1))
        .filter(link -> !link.contains("://"))
        .map(link -> document.resolveSibling(link).normalize())
        .toList();
  }

  /** The anchors that GitHub gives to the headings of a page. */
  private static List<String> anchorsOf(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page).replaceAll("(?s)```.*?```", ""))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-'))
        .toList();
  }

  private static String read(String document) throws IOException {
    return Files.readString(Repository.root().resolve(document));
  }
}
