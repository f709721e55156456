package dev.palisade.system.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Every guarantee has a test in the short tier, and no test that its row names leaves the two tiers
 * unnoticed.
 */
class GuaranteesTest {
  private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");
  private static final Pattern TEST = Pattern.compile("@\\w*Test(Factory)?\\b");
  private static final String LONG = "@Tag(\"long\")";
  private static final Pattern LEFT_OUT =
      Pattern.compile("@(Tag|Disabled|EnabledIfSystem|EnabledIfEnvironment)");

  private enum Tier {
    SHORT,
    LONG,
    NONE
  }

  @Test
  void everyGuaranteeNamesTestsThatEveryBuildRuns() throws IOException {
    Map<String, String> sources = SourceTree.read().java();
    List<String> rows =
        Files.readAllLines(Repository.root().resolve("docs/reference/guarantees.md")).stream()
            .filter(line -> line.startsWith("| ") && !line.startsWith("| guarantee "))
            .toList();

    assertThat(rows)
        .isNotEmpty()
        .allSatisfy(
            row ->
                assertThat(NAMED_TEST.matcher(row).results().map(test -> tierOf(test, sources)))
                    .as("the tiers of its tests")
                    .contains(Tier.SHORT)
                    .doesNotContain(Tier.NONE));
  }

  @Test
  void aTestThatIsSlowOrDisabledOrMissingIsFound() {
    String source = "\n\n%s\nclass OneTest {\n\n  %s\n  void holds() {}\n}";

    assertThat(tierIn(source.formatted("", "@Test"), "holds")).isEqualTo(Tier.SHORT);
    assertThat(tierIn(source.formatted(LONG, "@Test"), "holds")).isEqualTo(Tier.LONG);
    assertThat(tierIn(source.formatted("", "@Test\n  " + LONG), "holds")).isEqualTo(Tier.LONG);
    assertThat(
            List.of(
                tierIn(source.formatted("", "@Test"), "other"),
                tierIn(source.formatted("", ""), "holds"),
                tierIn(source.formatted(LONG, "@Test\n  @Tag(\"slow\")"), "holds"),
                tierIn(source.formatted("@Disabled", "@Test"), "holds")))
        .containsOnly(Tier.NONE);
  }

  /** Several modules may have a class of that name. */
  private static Tier tierOf(MatchResult test, Map<String, String> sources) {
    return sources.entrySet().stream()
        .filter(source -> source.getKey().endsWith("/" + test.group(1) + ".java"))
        .map(source -> tierIn(source.getValue(), test.group(2)))
        .min(Comparator.naturalOrder())
        .orElse(Tier.NONE);
  }

  /** The formatter leaves no empty line between a method and its annotations. */
  private static Tier tierIn(String source, String method) {
    int declaration =
        Math.max(source.indexOf("void " + method + "("), source.indexOf("> " + method + "("));
    if (declaration < 0) {
      return Tier.NONE;
    }
    String ofMethod = source.substring(source.lastIndexOf("\n\n", declaration), declaration);
    String annotations = source.split("\n(\\w+ )*class ", 2)[0] + ofMethod;
    if (!TEST.matcher(ofMethod).find() || LEFT_OUT.matcher(annotations.replace(LONG, "")).find()) {
      return Tier.NONE;
    }
    return annotations.contains(LONG) ? Tier.LONG : Tier.SHORT;
  }
}
