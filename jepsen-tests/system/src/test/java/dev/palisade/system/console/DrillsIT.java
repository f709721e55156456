package dev.palisade.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.cluster.Libraries;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.system.Selection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An operator who knows nothing of a fault finds its name, its node and its remedy in what the
 * console and the logs say within a minute. Run by {@code scripts/drills}; leaves what the operator
 * saw below {@code target/drills}, for readers who want to guess.
 */
@EnabledIfSystemProperty(
    named = DrillsIT.PROPERTY,
    matches = ".+",
    disabledReason = "takes several minutes; run scripts/drills")
@Timeout(300)
@Tag("long")
class DrillsIT {
  /** {@code true}, or names of drills, separated by commas. */
  static final String PROPERTY = "palisade.drills";

  private static final Path FOLDER = Path.of("target/drills").toAbsolutePath();
  private static final Duration UNTIL_FIRST_LOOK = Duration.ofSeconds(15);
  private static final Duration AN_OPERATORS_MINUTE = Duration.ofMinutes(1);
  private static final int MOST_LINES = 25;

  static List<Drill> drills() {
    return Selection.of(PROPERTY, Drill.all(), Drill::name);
  }

  @ParameterizedTest
  @MethodSource("drills")
  void anOperatorFindsTheFaultItsNodeAndTheRemedy(
      Drill drill, @TempDir(cleanup = CleanupMode.NEVER) Path profile) throws Exception {
    Optional<Path> program = Browser.program();
    // Somebody asked for the drills, so skipping them must not look like a success.
    assertThat(program).as("a Chromium on the path, which this test drives").isPresent();
    assertThat(Preload.values())
        .allSatisfy(each -> assertThat(Libraries.unavailableReason(each)).isEmpty());
    try (Stage stage = Stage.open(profile.resolve("cluster"), Map.of());
        Browser browser = Browser.start(program.orElseThrow(), profile.resolve("browser"))) {
      stage.repeat(50, () -> stage.client().put("load", "x"));
      long[] logged = logged(stage);
      browser.open(stage.palisade(Map.of(), "console", "--print").strip());
      browser.awaitNoFault();
      int node = drill.injection().into(stage);
      Files.createDirectories(FOLDER);
      Path seen = FOLDER.resolve(drill.name() + ".txt");
      Awaitility.await("what names the fault, in " + seen)
          .atMost(AN_OPERATORS_MINUTE)
          .pollDelay(UNTIL_FIRST_LOOK)
          .untilAsserted(
              () -> {
                Files.writeString(seen, look(stage, browser, logged));
                for (String sign : drill.signs()) {
                  assertThat(Files.readString(seen))
                      .containsPattern(Pattern.compile(sign.replace("NODE", "" + node)));
                }
              });
    }
  }

  private static String look(Stage stage, Browser browser, long[] logged) throws Exception {
    StringBuilder seen = new StringBuilder();
    seen.append("--- the console ---\n").append(browser.textOf("main")).append('\n');
    for (int node : stage.cluster().nodes()) {
      seen.append("\n--- the log of node ").append(node).append(" ---\n");
      newLines(stage.cluster().log(node), logged[node]).forEach(seen::append);
    }
    return seen.toString();
  }

  private static long[] logged(Stage stage) throws IOException {
    long[] bytes = new long[stage.cluster().nodes().size() + 1];
    for (int node : stage.cluster().nodes()) {
      bytes[node] = Files.size(stage.cluster().log(node));
    }
    return bytes;
  }

  private static List<String> newLines(Path log, long from) throws IOException {
    byte[] all = Files.readAllBytes(log);
    return new String(all, (int) from, (int) (all.length - from), StandardCharsets.UTF_8)
        .lines()
        .limit(MOST_LINES)
        .map(line -> line + "\n")
        .toList();
  }
}
