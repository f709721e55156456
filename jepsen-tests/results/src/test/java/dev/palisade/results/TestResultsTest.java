package dev.palisade.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TestResultsTest {
  private static final Instant BEGAN = Instant.parse("2020-01-01T00:00:00Z");

  @TempDir private Path root = Path.of("");

  @BeforeEach
  void twoModules() throws IOException {
    write("pom.xml", "<project><module>a</module><module>b/c</module></project>");
  }

  @Test
  void theFailuresOfAllModulesFailTheBuildTogether() throws IOException {
    Path one =
        report("a/target/surefire-reports", "OneTest", "<failure message='1 is&#10;not 2'/>");
    Path two = report("b/c/target/failsafe-reports", "TwoIT", "<error>NoLeader\n at x</error>");

    assertThatThrownBy(this::judge)
        .hasMessageEndingWith(
            "\na: OneTest.holds: 1 is not 2\n  %s\nb/c: TwoIT.holds: NoLeader\n  %s\n", one, two);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<skipped/>",
        "<skipped message='void x.OneTest.holds() is @Disabled'/>",
        "<skipped>org.opentest4j.TestAbortedException\n at x</skipped>",
        "<skipped>x.TestAbortedException: Assumption failed: assumption is not true</skipped>"
      })
  void aSkipWithoutAReasonFailsTheBuild(String skip) throws IOException {
    report("a/target/surefire-reports", "OneTest", skip);

    assertThatThrownBy(this::judge).hasMessageContaining("OneTest.holds: skipped without a reason");
  }

  @ParameterizedTest
  @ValueSource(strings = {"holds", "holds(Language)[2]", ""})
  void aSkippedTestOfAGuaranteeFailsABuildThatAsksForThat(String name) throws IOException {
    write("docs/reference/guarantees.md", "| It holds. | `OneIT.holds`, `TwoIT.other` |");
    write(
        "a/target/failsafe-reports/TEST-OneIT.xml",
        ("<testsuite><testcase classname='x.OneIT' name='%s'><skipped message='no etcd'/>"
                + "</testcase></testsuite>")
            .formatted(name));
    report("a/target/failsafe-reports", "TwoIT", "<skipped message='no browser'/>");
    judge();

    TestResults strict = TestResults.read(root, BEGAN, TestResults.testsOfGuarantees(root));

    assertThatThrownBy(strict::requireNoFailure)
        .hasMessageContaining("OneIT." + name + ": tests a guarantee, but was skipped: no etcd")
        .hasMessageNotContaining("TwoIT");
  }

  @Test
  void aReportThatIsCutShortFailsTheBuild() throws IOException {
    write("a/target/surefire-reports/TEST-OneTest.xml", "<testsuite><testcase");

    assertThatThrownBy(this::judge).hasMessageContainingAll("cannot read", "TEST-OneTest.xml");
  }

  @Test
  void skippedTestsSayWhyAndEarlierBuildsDoNotCount() throws IOException {
    Path old = report("a/target/surefire-reports", "RemovedTest", "<failure/>");
    Files.setLastModifiedTime(old, FileTime.from(BEGAN.minusSeconds(1)));
    report("a/target/surefire-reports", "OneTest", "");
    report(
        "a/target/failsafe-reports",
        "TwoIT",
        "<skipped>XException: Assumption failed: no etcd</skipped>");
    report("b/c/target/failsafe-reports", "SixIT", "<skipped message='Not set ==> no etcd'/>");

    judge();

    assertThat(TestResults.read(root, BEGAN, Set.of()).summary())
        .containsExactly(
            "Skipped in SixIT, TwoIT: no etcd", "Tests: 1 passed, 0 failed, 2 skipped");
  }

  @Test
  void aClassThatRanNoTestIsNamed() throws IOException {
    write("a/target/surefire-reports/TEST-OneTest.xml", "<testsuite name='OneTest' tests='0'/>");

    assertThat(TestResults.read(root, BEGAN, Set.of()).summary().getFirst())
        .startsWith("No test ran in OneTest: ");
  }

  @Test
  void aClassWhoseTestsAreAllNestedHasRun() throws IOException {
    write(
        "a/target/surefire-reports/TEST-OneTest.xml",
        "<testsuite name='OneTest' tests='0'><testcase classname='OneTest$Inner'/></testsuite>");

    assertThat(TestResults.read(root, BEGAN, Set.of()).summary())
        .containsExactly("Tests: 1 passed, 0 failed, 0 skipped");
  }

  private void judge() throws IOException {
    TestResults.read(root, BEGAN, Set.of()).requireNoFailure();
  }

  private Path report(String folder, String type, String outcome) throws IOException {
    return write(
        folder + "/TEST-" + type + ".xml",
        "<testsuite><testcase classname='x.%s' name='holds'>%s</testcase></testsuite>"
            .formatted(type, outcome));
  }

  private Path write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    return Files.writeString(root.resolve(file), text);
  }
}
