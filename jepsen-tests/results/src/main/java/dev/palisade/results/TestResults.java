package dev.palisade.results;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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

  private final List<String> failures = new ArrayList<>();
  private final Set<String> reasonsToSkip = new TreeSet<>();
  private int passed;
  private int skipped;

  private TestResults() {}

  /**
   * Arguments: the top folder, and the instant at which the build began.
   *
   * @throws IllegalStateException if a test has failed; Maven ends with its message
   */
  public static void main(String[] arguments) throws IOException {
    TestResults results = read(Path.of(arguments[0]), Instant.parse(arguments[1]));
    results.summary().forEach(System.out::println);
    results.requireNoFailure();
  }

  /** Older reports are those of earlier builds, and do not count. */
  static TestResults read(Path root, Instant began) throws IOException {
    TestResults results = new TestResults();
    for (Element each : named("module", parse(root.resolve("pom.xml")))) {
      String module = each.getTextContent();
      for (String folder : List.of("target/surefire-reports", "target/failsafe-reports")) {
        for (Path report : reportsIn(root.resolve(module).resolve(folder))) {
          if (!Files.getLastModifiedTime(report).toInstant().isBefore(began)) {
            results.add(module, parse(report));
          }
        }
      }
    }
    return results;
  }

  List<String> summary() {
    String counts =
        "Tests: %d passed, %d failed, %d skipped".formatted(passed, failures.size(), skipped);
    return Stream.concat(reasonsToSkip.stream(), Stream.of(counts)).toList();
  }

  void requireNoFailure() {
    if (!failures.isEmpty()) {
      throw new IllegalStateException(
          "These tests failed; the reports in the target folder of their module say more:\n"
              + String.join("\n", failures)
              + "\n");
    }
  }

  private void add(String module, Element report) {
    List<Element> tests = named("testcase", report);
    tests.forEach(test -> addTest(module, test));
    // Surefire reports nothing else of a class whose set-up finds an assumption unmet.
    // Its own count is also 0 if all tests are in nested classes.
    if (tests.isEmpty() && report.getAttribute("tests").equals("0")) {
      reasonsToSkip.add(
          "No test ran in %s: its set-up may need a program or a right that is missing"
              .formatted(report.getAttribute("name")));
    }
  }

  private void addTest(String module, Element test) {
    String type = test.getAttribute("classname").replaceFirst(".*\\.", "");
    List<Element> faults =
        Stream.of("failure", "error").flatMap(kind -> named(kind, test).stream()).toList();
    List<Element> skips = named("skipped", test);
    if (!faults.isEmpty()) {
      failures.add(
          "%s: %s.%s: %s"
              .formatted(module, type, test.getAttribute("name"), reasonOf(faults.getFirst())));
    } else if (!skips.isEmpty()) {
      skipped++;
      reasonsToSkip.add("Skipped in " + type + ": " + reasonOf(skips.getFirst()));
    } else {
      passed++;
    }
  }

  private static String reasonOf(Element outcome) {
    String text =
        outcome.getAttribute("message").isBlank()
            ? outcome.getTextContent().strip().lines().findFirst().orElse("no reason given")
            : outcome.getAttribute("message");
    String line = text.strip().replaceAll("\\s+", " ").replaceFirst("^.*Assumption failed: ", "");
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
