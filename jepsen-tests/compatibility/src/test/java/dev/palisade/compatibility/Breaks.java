package dev.palisade.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** What today's build does differently from a release on purpose; see the head of its file. */
public record Breaks(List<Difference> differences) {
  /** Relative to the module. */
  public static final Path FILE = Path.of("breaks.txt");

  /** The record whose differences are {@link Rewrite}s. */
  public static final String ANSWERS = "answers";

  private static final String STEP = "== ";
  private static final String ARROW = " => ";

  /**
   * One line of the file.
   *
   * @param step words of its step in the changelog
   * @param record what differs, such as {@code defaults.txt}
   */
  public record Difference(String step, String record, String text) {}

  /** Changes the recorded questions and answers that match. */
  public record Rewrite(Pattern recorded, String today) {
    /** Returns other lines as they are. */
    public String apply(String line) {
      return recorded.matcher(line).replaceAll(today);
    }
  }

  /** Reads {@link #FILE}. */
  public static Breaks read() throws IOException {
    return parse(Files.readAllLines(FILE));
  }

  static Breaks parse(List<String> lines) {
    List<Difference> differences = new ArrayList<>();
    String step = "";
    for (String line : lines) {
      if (line.startsWith(STEP)) {
        step = line.substring(STEP.length()).strip();
      } else if (!line.isBlank() && !line.startsWith("#")) {
        String[] parts = line.split(": ", 2);
        if (step.isEmpty() || parts.length < 2) {
          throw new IllegalArgumentException(
              "invalid line '%s' in %s; expected RECORD: DIFFERENCE below == STEP"
                  .formatted(line, FILE));
        }
        differences.add(new Difference(step, parts[0], parts[1]));
      }
    }
    return new Breaks(differences);
  }

  /** The differences from one record. A test must find exactly these. */
  public List<String> of(String record) {
    return differences.stream()
        .filter(each -> each.record().equals(record))
        .map(Difference::text)
        .toList();
  }

  /** The rewrites of a release's answers, in the order in which they apply. */
  public List<Rewrite> rewrites(String release) {
    return differences.stream()
        .filter(each -> Set.of(ANSWERS, ANSWERS + " of " + release).contains(each.record()))
        .map(each -> rewriteOf(each.text()))
        .toList();
  }

  private static Rewrite rewriteOf(String text) {
    String[] parts = text.split(ARROW, 2);
    if (parts.length < 2) {
      throw new IllegalArgumentException(
          "invalid answers '%s' in %s; expected REGEX => REPLACEMENT".formatted(text, FILE));
    }
    return new Rewrite(Pattern.compile(parts[0]), parts[1]);
  }

  /** The steps that no section "Breaking" of this changelog has. */
  List<String> stepsMissingIn(String changelog) {
    List<String> sections =
        Pattern.compile("(?ms)^### Breaking$(.*?)(?=^#|\\z)")
            .matcher(changelog)
            .results()
            .map(section -> section.group(1))
            .toList();
    return differences.stream()
        .map(Difference::step)
        .distinct()
        .filter(step -> sections.stream().noneMatch(section -> section.contains(step)))
        .toList();
  }
}
