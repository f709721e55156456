package dev.palisade.system.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Sources and documents refer only to things that exist, and no method is too long. */
class TidyTest {
  private static final int MOST_LINES_OF_A_METHOD = 70;

  /** Types of other systems and of the JDK that documents name. */
  private static final Set<String> FOREIGN =
      Set.of(
          "CompletableFuture",
          "ConsumerRecord",
          "DynamicPropertyRegistry",
          "DynamicPropertySource",
          "ExecutorService",
          "IllegalStateException",
          "LockLost",
          "LockRegistry",
          "LockTimeout",
          "PostConstruct",
          "PreparedStatement",
          "RaftOptions",
          "ReadOnlySafe",
          "RegisterExtension",
          "StatefulSet",
          "UnknownOutcome");

  /** The recipes of Apache Curator that the manual compares with. */
  private static final List<String> OF_CURATOR =
      List.of(
          "CuratorCache",
          "TreeCache",
          "PathChildrenCache",
          "NodeCache",
          "InterProcessMutex",
          "InterProcessSemaphoreMutex",
          "InterProcessReadWriteLock",
          "InterProcessSemaphoreV2",
          "InterProcessMultiLock",
          "LeaderLatch",
          "LeaderSelector",
          "PersistentNode",
          "GroupMember",
          "SharedCount",
          "DistributedAtomicLong",
          "DistributedBarrier",
          "DistributedDoubleBarrier",
          "DistributedQueue");

  private static final Set<String> GOALS =
      Set.of(
          "clean", "compile", "test-compile", "test", "package", "verify", "install", "exec:java");

  private static final Pattern TEST_NAME = Pattern.compile("\\{@code (\\w+(?:Test|IT|Example))\\}");
  private static final Pattern CODE = Pattern.compile("(?s)```\\w*\n(.*?)```|`([^`\n]+)`");
  private static final Pattern TYPE_NAME =
      Pattern.compile("(?<![\\w./:#-])(?:[A-Z][a-z0-9]+){2,}(?:IT)?\\b(?![./:=(-])");
  private static final Pattern TEST_METHOD = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");
  private static final Pattern FILE =
      Pattern.compile("(?<![\\w./-])(?:raft|kvstore|jepsen-tests|scripts|docs|proto)/[\\w./-]+");
  private static final Pattern SELECTION = Pattern.compile("-D(?:it\\.)?test=([\\w,]+)");
  private static final Pattern MODULE = Pattern.compile("-pl (\\S+)");

  private static final Pattern TEXT_AND_COMMENTS =
      Pattern.compile(
          "(?s)\"\"\"\n.*?\"\"\"|\"(?:\\\\.|[^\"\\\\\n])*\"|/\\*.*?\\*/|//[^\n]*"
              + "|(?m:^(?:import|package) [^\n]*$)");
  private static final Pattern QUALIFIED =
      Pattern.compile("(?<![\\w.])(?:[a-z]\\w*\\.){2,}([A-Z]\\w*)");

  private static final Pattern NO_BEGINNING = Pattern.compile("[})*].*|@\\w+");

  private static SourceTree tree = new SourceTree(new TreeMap<>(), Set.of(), new TreeMap<>());

  @BeforeAll
  static void readTheSources() throws IOException {
    tree = SourceTree.read();
  }

  @Test
  void everyPackageSaysWhatItImportsAndWhichTestShowsIt() {
    List<String> wrong = new ArrayList<>();
    tree.java()
        .forEach(
            (path, text) -> {
              if (!path.endsWith("/package-info.java")) {
                return;
              }
              // Only the comment counts: the import of an annotation says nothing.
              String comment = text.substring(0, text.indexOf("*/") + 1);
              String prose = comment.replaceAll("\n \\*", " ").replaceAll("\\s+", " ");
              List<String> tests =
                  TEST_NAME.matcher(prose).results().map(test -> test.group(1)).toList();
              tests.stream()
                  .filter(test -> !tree.types().contains(test))
                  .forEach(test -> wrong.add(path + " names " + test + ", which does not exist"));
              if (path.contains("/src/main/") && tests.isEmpty()) {
                wrong.add(path + " names no test that shows the package");
              }
              if (path.contains("/src/main/") && !prose.matches(".*\\b[Ii]mports?\\b.*")) {
                wrong.add(path + " does not say what the package imports");
              }
            });
    assertThat(wrong).isEmpty();
  }

  /** The formatter puts the closing brace of a block below the beginning of its first line. */
  /** The compiler copies constants into their users, so only the sources show this. */
  @Test
  void onlyTheRulesAndTheReadersOfStoredDataCompareFeatureLevels() {
    Pattern mayCompare =
        Pattern.compile(
            "/(FeatureLevels?|Membership|MembershipCodec|Rules|state/command/\\w+)\\.java$");
    String level =
        "([fF]eatureLevel(\\(\\))?|FeatureLevel\\.\\w+(\\(\\))?|ules(\\(\\))?\\.level\\(\\))";
    String operator = "\\s+([<>]=?|[!=]=)\\s+";
    Pattern comparison =
        Pattern.compile(
            String.join(
                "|",
                level + operator,
                operator + "[\\w.()]*" + level,
                "FeatureLevel\\.(?!BASELINE|UPGRADE_STEPS)[A-Z]"));
    List<String> wrong = new ArrayList<>();
    tree.java()
        .forEach(
            (path, text) -> {
              if (path.matches("(raft|kvstore)/.*/src/main/.*")
                  && !mayCompare.matcher(path).find()) {
                comparison
                    .matcher(text)
                    .results()
                    .forEach(at -> wrong.add(path + ": " + at.group()));
              }
            });
    assertThat(wrong).as("give the difference a method in Rules").isEmpty();
  }

  @Test
  void noMethodIsTooLong() {
    List<String> found = new ArrayList<>();
    tree.java()
        .forEach(
            (path, text) -> {
              TreeMap<Integer, Integer> begins = new TreeMap<>();
              List<String> lines = text.lines().toList();
              for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i);
                int indent = line.length() - line.stripLeading().length();
                Integer begin = begins.get(indent);
                if (line.strip().equals("}") && begin != null) {
                  int length = i - begin + 1;
                  if (length > MOST_LINES_OF_A_METHOD
                      && !lines.get(begin).matches(".*\\b(class|record|interface|enum) [A-Z].*")) {
                    found.add(path + ":" + (begin + 1) + " has " + length + " lines");
                  }
                } else if (!line.isBlank() && !NO_BEGINNING.matcher(line.strip()).matches()) {
                  begins.put(indent, i);
                }
              }
            });
    assertThat(found).isEmpty();
  }

  @Test
  void noNameIsSpelledOutWhereAnImportWouldDo() {
    List<String> found = new ArrayList<>();
    tree.java()
        .forEach(
            (path, text) -> {
              String code = TEXT_AND_COMMENTS.matcher(text).replaceAll(" ");
              Set<String> spelledOut = new TreeSet<>();
              QUALIFIED.matcher(code).results().map(MatchResult::group).forEach(spelledOut::add);
              for (String name : spelledOut) {
                String simple = name.substring(name.lastIndexOf('.') + 1);
                if (!isTaken(simple, path, text, code, spelledOut)) {
                  found.add(path + " spells out " + name);
                }
              }
            });
    assertThat(found).isEmpty();
  }

  /** Whether the simple name means another type there. */
  private static boolean isTaken(
      String simple, String path, String text, String code, Set<String> spelledOut) {
    String folder = path.substring(path.indexOf("/java/"), path.lastIndexOf('/') + 1);
    return text.matches("(?s).*\nimport [\\w.]+\\." + simple + ";.*")
        || Pattern.compile("(?<![\\w.])" + simple + "\\b").matcher(code).find()
        || spelledOut.stream().filter(each -> each.endsWith("." + simple)).count() > 1
        || tree.java().keySet().stream().anyMatch(each -> each.endsWith(folder + simple + ".java"))
        || isOfTheLanguage(simple);
  }

  private static boolean isOfTheLanguage(String simple) {
    try {
      Class.forName("java.lang." + simple);
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  @Test
  void documentsNameTypesAndFilesThatExist() throws IOException {
    List<String> wrong = new ArrayList<>();
    SourceTree.documents()
        .forEach(
            (document, text) -> {
              for (String code : codeOf(text)) {
                TYPE_NAME
                    .matcher(code)
                    .results()
                    .map(MatchResult::group)
                    .filter(type -> !tree.types().contains(type) && !FOREIGN.contains(type))
                    .filter(type -> !OF_CURATOR.contains(type))
                    .forEach(type -> wrong.add(document + " names the type " + type));
                FILE.matcher(code)
                    .results()
                    .map(MatchResult::group)
                    .filter(file -> !file.contains("/target"))
                    .filter(file -> !Files.exists(Repository.root().resolve(file)))
                    .forEach(file -> wrong.add(document + " names the file " + file));
              }
            });
    assertThat(wrong).as("what does not exist").isEmpty();
  }

  @Test
  void documentsNameTestsThatExist() throws IOException {
    List<String> wrong = new ArrayList<>();
    SourceTree.documents()
        .forEach(
            (document, text) ->
                TEST_METHOD
                    .matcher(text)
                    .results()
                    .filter(test -> !hasMethod(test.group(1), test.group(2)))
                    .forEach(test -> wrong.add(document + " names " + test.group())));
    assertThat(wrong).as("tests that do not exist").isEmpty();
  }

  private static boolean hasMethod(String type, String method) {
    return tree.java().entrySet().stream()
        .filter(source -> source.getKey().endsWith("/" + type + ".java"))
        .map(Map.Entry::getValue)
        .anyMatch(Pattern.compile("( void|>) " + method + "\\(").asPredicate());
  }

  /** Otherwise a test could fail after the results were judged, and the build would pass. */
  @Test
  void theResultsWaitForEveryModuleThatHasTests() {
    assertThat(tree.modules().keySet())
        .filteredOn(module -> Files.exists(Repository.root().resolve(module + "/src/test")))
        .isSubsetOf(tree.modules().get("jepsen-tests/results"));
  }

  @Test
  void noTableDescribesAThingTwice() throws IOException {
    List<String> found = new ArrayList<>();
    SourceTree.documents()
        .forEach(
            (document, text) -> {
              Set<String> rows = new HashSet<>();
              for (String line : text.lines().toList()) {
                if (!line.startsWith("|")) {
                  rows.clear();
                } else if (line.startsWith("| `") && !rows.add(line.split("\\|")[1])) {
                  found.add(document + ": " + line);
                }
              }
            });
    assertThat(found).isEmpty();
  }

  @Test
  void everyMavenCommandOfADocumentDoesSomething() throws IOException {
    List<String> wrong = new ArrayList<>();
    SourceTree.documents()
        .forEach(
            (document, text) -> {
              for (String code : codeOf(text)) {
                code.lines()
                    .filter(line -> line.contains("./mvnw ") || line.contains("-Dit.test="))
                    .flatMap(line -> faultsOf(line).stream())
                    .forEach(fault -> wrong.add(document + ": " + fault));
              }
            });
    assertThat(wrong).isEmpty();
  }

  private static List<String> faultsOf(String command) {
    List<String> faults = new ArrayList<>();
    Set<String> within = new TreeSet<>(tree.modules().keySet());
    MODULE
        .matcher(command)
        .results()
        .map(found -> found.group(1))
        .forEach(
            modules -> {
              Set<String> built = new TreeSet<>();
              for (String module : modules.split(",", -1)) {
                if (!tree.modules().containsKey(module)) {
                  faults.add("there is no module " + module);
                }
                built.addAll(tree.modules().getOrDefault(module, Set.of()));
              }
              within.retainAll(built);
            });
    String goals = command.replaceAll("-pl \\S+|\"[^\"]*\"|^\\$ | # .*", "");
    for (String word : goals.strip().split("\\s+")) {
      if (!word.startsWith("-") && !word.equals("./mvnw") && !GOALS.contains(word)) {
        faults.add("'" + word + "' is not a goal");
      }
    }
    SELECTION
        .matcher(command)
        .results()
        .flatMap(found -> Stream.of(found.group(1).split(",")))
        .filter(test -> !test.equals("none") && !tree.hasTest(test, within))
        .forEach(test -> faults.add("'" + command + "' runs nothing: there is no test " + test));
    return faults;
  }

  private static List<String> codeOf(String document) {
    return CODE.matcher(document)
        .results()
        .map(code -> code.group(1) == null ? code.group(2) : code.group(1))
        .toList();
  }

  @Test
  void aCommandThatOnlyHoldsOthersNamesThemAll(@TempDir Path folder) {
    CommandLine root = Run.allCommands();
    List<CommandLine> parents =
        root.getSubcommands().values().stream()
            .filter(command -> !command.getSubcommands().isEmpty())
            .filter(command -> command.getCommand() instanceof Runnable)
            .toList();
    assertThat(parents).hasSizeGreaterThan(5);
    for (CommandLine parent : parents) {
      assertThat(Run.in(folder).palisade(parent.getCommandName()).err())
          .contains(parent.getSubcommands().keySet());
    }
  }
}
