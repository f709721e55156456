package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.local.FreePorts;
import dev.palisade.compatibility.upgrade.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the scripts in {@code released/VERSION/programs/shell}, each against one node with the
 * settings file beside it. With {@code -Dpalisade.shell.checkout=FOLDER}, {@link
 * #theScriptOfAReleaseStillWorks} tries a built release instead of today's command.
 */
@Timeout(600)
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts look for processes in /proc")
@Tag("long")
class ShellProgramsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(8);
  private static final Path TODAY = Checkout.today().root();
  private static final Path CHECKOUT =
      Path.of(System.getProperty("palisade.shell.checkout", TODAY.toString()));

  /** What today's command and node must tell the author of a script. */
  private static final Map<String, List<String>> WARNINGS =
      Map.of(
          "0.1.0",
          List.of(
              "P3036",
              "overrides another value on line 5",
              "ends at a lone #",
              "time to live of 900 ms",
              "{\"warning\": \"ended processes"));

  @TempDir private Path folder;

  @ParameterizedTest(name = "{0}")
  @MethodSource("releases")
  void theScriptOfAReleaseStillWorks(String release) throws Exception {
    List<Integer> ports = FreePorts.choose(2, new Random());
    String clients = "127.0.0.1:" + ports.getFirst();
    Path log = folder.resolve("node.log");
    ProcessBuilder server =
        inFolder(
            launcher(),
            "server",
            "--until-stdin-closes",
            "--config=" + shell(release).resolve("node.conf"),
            "--members=1=127.0.0.1:" + ports.getLast() + "," + clients);
    Process node = server.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Awaitility.await("the node serves or ends")
          .atMost(PATIENCE)
          .until(() -> !node.isAlive() || Files.readString(log).contains("serves clients"));
      assertThat(node.isAlive()).as(Files.readString(log)).isTrue();
      ProcessBuilder script = inFolder("/bin/sh", shell(release).resolve("jobs.sh").toString());
      script.environment().put("PALISADE_ENDPOINTS", clients);

      Subprocess ended = Subprocess.run(script, PATIENCE);

      String said = ended.output() + Files.readString(log);
      assertThat(ended.exitCode()).as(said).isZero();
      if (CHECKOUT.equals(TODAY) && WARNINGS.containsKey(release)) {
        assertThat(said).contains(WARNINGS.get(release));
      }
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  static List<String> releases() throws IOException {
    return ProgramsIT.numberedReleases().stream()
        .filter(each -> Files.exists(shell(each)))
        .toList();
  }

  private static Path shell(String release) {
    return ProgramsIT.programs(release).resolve("shell");
  }

  private static String launcher() {
    return CHECKOUT.resolve("scripts/palisade").toString();
  }

  private ProcessBuilder inFolder(String... command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    Map<String, String> variables = builder.environment();
    variables
        .keySet()
        .removeIf(name -> name.startsWith("PALISADE_") && !name.equals("PALISADE_JVM"));
    variables.put("PATH", CHECKOUT.resolve("scripts") + ":" + variables.get("PATH"));
    variables.put("HOME", folder.toString());
    variables.put("PALISADE_BUILD", "never");
    variables.put("PALISADE_JAVA", System.getProperty("java.home"));
    variables.put("PALISADE_MEMORY", "640m");
    return builder;
  }
}
