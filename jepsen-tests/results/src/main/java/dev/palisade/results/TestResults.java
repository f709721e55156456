package dev.palisade.results;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** What Surefire and Failsafe have reported in all modules during one build. */
public final class TestResults {
  private static final int MOST_CHARACTERS_OF_A_REASON = 200;

  /** What JUnit and Surefire put before a reason, or say instead of one. */
  private static final Pattern NO_REASON =
      Pattern.compile(
          "^\\S+Exception(: |$)|Assumption failed(: |$)"
              + "|assumption is not (true|false)$|^.* is @Disabled$");

  private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+(?:Test|IT)\\.\\w+)`");

  private final Set<String> required;
  private final List<String> failures = new ArrayList<>();
  private final Map<String, Set<String>> skippedByReason = new TreeMap<>();
  private final Set<String> complaints = new TreeSet<>();
  private int passed;
  private int skipped;

  private TestResults(Set<String> required) {
    this.required = required;
  }

  /**
   * Arguments: the top folder, the instant at which the build began, and whether a skipped test of
   * a guarantee is a failure.
   *
   * @throws IllegalStateException if a test has failed; Maven ends with its message
   */
  public static void main(String[] arguments) throws IOException {
    Path root = Path.of(arguments[0]);
    Set<String> required = Boolean.parseBoolean(arguments[2]) ? testsOfGuarantees(root) : Set.of();
    TestResults results = read(root, Instant.parse(arguments[1]), required);
    results.summary().forEach(System.out::println);
    results.requireNoFailure();
  }

  /** Each as {@code Class.method}. */
  static Set<String> testsOfGuarantees(Path root) throws IOException {
    return NAMED_TEST
        .matcher(Files.readString(root.resolve("docs/reference/guarantees.md")))
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toSet());
  }

  /**
   * Older reports are those of earlier builds, and do not count.
   *
   * @param required the tests that must not be skipped
   */
  static TestResults read(Path root, Instant began, Set<String> required) throws IOException {
    TestResults results = new TestResults(required);
    for (Element each : named("module", parse(root.resolve("pom.xml")))) {
      String module = each.getTextContent();
      for (String folder : List.of("target/surefire-reports", "target/failsafe-reports")) {
        for (Path report : reportsIn(root.resolve(module).resolve(folder))) {
          if (!Files.getLastModifiedTime(report).toInstant().isBefore(began)) {
            results.add(module, report.normalize());
          }
        }
      }
    }
    return results;
  }

  List<String> summary() {
    String counts =
        "Tests: %d passed, %d failed, %d skipped".formatted(passed, failures.size(), skipped);
    List<String> lines = new ArrayList<>();
    skippedByReason.forEach(
        (reason, types) -> lines.add("Skipped in " + String.join(", ", types) + ": " + reason));
    lines.addAll(complaints);
    lines.add(counts);
    return lines;
  }

  void requireNoFailure() {
    if (!failures.isEmpty()) {
      throw new IllegalStateException(
          "These tests failed; each report has the trace and the output of its test:\n"
              + String.join("\n", failures)
              + "\n");
    }
  }

  private void add(String module, Path file) throws IOException {
    Element report = parse(file);
    List<Element> tests = named("testcase", report);
    tests.forEach(test -> addTest(module, file, test));
    // Surefire reports nothing else of a class whose set-up finds an assumption unmet.
    // Its own count is also 0 if all tests are in nested classes.
    if (tests.isEmpty() && report.getAttribute("tests").equals("0")) {
      complaints.add(
          "No test ran in %s: an assumption in @BeforeAll loses its reason; use @EnabledIf"
              .formatted(report.getAttribute("name")));
    }
  }

  private void addTest(String module, Path file, Element test) {
    String type = test.getAttribute("classname").replaceFirst(".*\\.", "");
    List<Element> faults =
        Stream.of("failure", "error").flatMap(kind -> named(kind, test).stream()).toList();
    List<Element> skips = named("skipped", test);
    String name = "%s: %s.%s".formatted(module, type, test.getAttribute("name"));
    if (!faults.isEmpty()) {
      addFailure(name, messageOf(faults.getFirst()), file);
    } else if (skips.isEmpty()) {
      passed++;
    } else if (reasonToSkip(skips.getFirst()).isEmpty()) {
      addFailure(name, "skipped without a reason; give its assumption or annotation one", file);
    } else if (isRequired(type, test.getAttribute("name"))) {
      addFailure(
          name, "tests a guarantee, but was skipped: " + reasonToSkip(skips.getFirst()), file);
    } else {
      skipped++;
      skippedByReason
          .computeIfAbsent(reasonToSkip(skips.getFirst()), _ -> new TreeSet<>())
          .add(type);
    }
  }

  /** A name may end with parameters, and is empty if the whole class was skipped. */
  private boolean isRequired(String type, String name) {
    return name.isEmpty()
        ? required.stream().anyMatch(each -> each.startsWith(type + "."))
        : required.contains(type + "." + name.replaceFirst("\\W.*", ""));
  }

  private void addFailure(String test, String message, Path report) {
    failures.add(test + ": " + shortened(message) + "\n  " + report);
  }

  /** JUnit puts an arrow between a condition and the reason that the test gives for it. */
  private static String reasonToSkip(Element skip) {
    return shortened(
        NO_REASON.matcher(messageOf(skip)).replaceAll("").replaceFirst("^.* ==> ", ""));
  }

  private static String messageOf(Element outcome) {
    String text =
        outcome.getAttribute("message").isBlank()
            ? outcome.getTextContent().strip().lines().findFirst().orElse("")
            : outcome.getAttribute("message");
    return text.strip().replaceAll("\\s+", " ");
  }

  private static String shortened(String line) {
    return line.substring(0, Math.min(line.length(), MOST_CHARACTERS_OF_A_REASON));
  }

  private static List<Path> reportsIn(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".xml")).sorted().toList();
    }
  }

  private static Element parse(Path file) throws IOException {
    try {
      DocumentBuilderFactory parsers = DocumentBuilderFactory.newDefaultInstance();
      // A long message of an assertion has more escapes than the default limits allow.
      parsers.setAttribute("jdk.xml.maxGeneralEntitySizeLimit", "0");
      parsers.setAttribute("jdk.xml.totalEntitySizeLimit", "0");
      return parsers.newDocumentBuilder().parse(file.toFile()).getDocumentElement();
    } catch (SAXException | ParserConfigurationException e) {
      throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  private static List<Element> named(String tag, Element below) {
    NodeList found = below.getElementsByTagName(tag);
    return IntStream.range(0, found.getLength()).mapToObj(i -> (Element) found.item(i)).toList();
  }
}
