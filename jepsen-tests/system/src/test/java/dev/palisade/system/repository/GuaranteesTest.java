package dev.palisade.system.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** No test that the page of guarantees names can leave the ordinary build unnoticed. */
class GuaranteesTest {
  private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");
  private static final Pattern TEST = Pattern.compile("@\\w*Test(Factory)?\\b");
  private static final Pattern LEFT_OUT =
      Pattern.compile("@(Tag|Disabled|EnabledIfSystem|EnabledIfEnvironment)");

  @Test
  void everyGuaranteeNamesTestsThatEveryBuildRuns() throws IOException {
    Map<String, String> sources = SourceTree.read().java();
    List<String> rows =
        Files.readAllLines(Repository.root().resolve("docs/start/guarantees.md")).stream()
            .filter(line -> line.startsWith("| ") && !line.startsWith("| guarantee "))
            .toList();

    assertThat(rows).isNotEmpty().allMatch(NAMED_TEST.asPredicate(), "names a test");
    for (MatchResult test : NAMED_TEST.matcher(String.join("\n", rows)).results().toList()) {
      assertThat(sources.keySet())
          .filteredOn(path -> path.endsWith("/" + test.group(1) + ".java"))
          .as(test.group())
          .anyMatch(path -> alwaysRuns(sources.get(path), test.group(2)), "runs in every build");
    }
  }

  @Test
  void aTestThatIsSlowOrDisabledOrMissingIsFound() {
    String source = "\n\n%s\nclass OneTest {\n\n  %s\n  void holds() {}\n}";

    assertThat(alwaysRuns(source.formatted("", "@Test"), "holds")).isTrue();
    assertThat(alwaysRuns(source.formatted("", "@Test"), "other")).isFalse();
    assertThat(alwaysRuns(source.formatted("", ""), "holds")).isFalse();
    assertThat(alwaysRuns(source.formatted("", "@Test\n  @Tag(\"slow\")"), "holds")).isFalse();
    assertThat(alwaysRuns(source.formatted("@Disabled", "@Test"), "holds")).isFalse();
  }

  /** The formatter leaves no empty line between a method and its annotations. */
  private static boolean alwaysRuns(String source, String method) {
    int declaration =
        Math.max(source.indexOf("void " + method + "("), source.indexOf("> " + method + "("));
    if (declaration < 0) {
      return false;
    }
    String ofMethod = source.substring(source.lastIndexOf("\n\n", declaration), declaration);
    String ofClass = source.split("\n(\\w+ )*class ", 2)[0];
    return TEST.matcher(ofMethod).find() && !LEFT_OUT.matcher(ofClass + ofMethod).find();
  }
}
