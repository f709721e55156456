package dev.palisade.system.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.system.Selection;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The named test detects each mutant: the test passes, and it fails with the changed classes. Run
 * by {@code scripts/rim-mutants}.
 */
@EnabledIfSystemProperty(
    named = RimMutantsIT.PROPERTY,
    matches = ".+",
    disabledReason = "starts two processes for each; run scripts/rim-mutants")
@Timeout(300)
@Tag("long")
class RimMutantsIT {
  /** {@code true}, or names, separated by commas. */
  static final String PROPERTY = "palisade.rim";

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir private Path changed = Path.of("");

  /** The nodes that a test starts from here have the changed classes too. */
  @TempDir private Path home = Path.of("");

  static List<RimMutant> asked() throws IOException {
    return Selection.of(PROPERTY, RimMutant.all(), each -> each.mutant().name());
  }

  @ParameterizedTest
  @MethodSource("asked")
  void isSeenByTheTestThatItNames(RimMutant each) throws Exception {
    MutantHome.of(changed, home);
    assertVerdict(each, OneTest.PASSED, "passes without");
    compile(each);
    assertVerdict(each, OneTest.FAILED, "fails with");
  }

  private void compile(RimMutant each) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of("-nowarn", "-proc:none", "-cp", CLASS_PATH, "-d", changed.toString()));
    for (Map.Entry<String, String> file : each.sources(ROOT).entrySet()) {
      Path source = changed.resolve(Path.of(file.getKey()).getFileName());
      arguments.add(Files.writeString(source, file.getValue()).toString());
    }
    int exitCode =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(System.out, System.err, arguments.toArray(String[]::new));
    assertThat(exitCode).as("%s compiles", each).isZero();
  }

  private void assertVerdict(RimMutant each, int expected, String words) throws Exception {
    Path log = changed.resolve("test.log");
    Process test =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-D" + MutantHome.PROPERTY + "=" + home,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath(each),
                OneTest.class.getName(),
                each.fullTestClass(ROOT),
                each.method())
            .directory(ROOT.resolve(each.module()).toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int exitCode = test.waitFor();
      assertThat(exitCode)
          .as("%s %s %s:%n%s", each.test(), words, each, Files.readString(log))
          .isEqualTo(expected);
    } finally {
      test.destroyForcibly();
    }
  }

  /** The changed classes come first, and hide the original ones. */
  private String classPath(RimMutant each) throws IOException {
    Path built = ROOT.resolve(each.module()).resolve("target");
    return String.join(
        File.pathSeparator,
        changed.toString(),
        built.resolve("test-classes").toString(),
        CLASS_PATH,
        Files.readString(built.resolve("class-path")));
  }
}
