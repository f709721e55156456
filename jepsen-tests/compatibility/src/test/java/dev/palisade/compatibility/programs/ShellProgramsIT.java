package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.local.FreePorts;
import dev.palisade.compatibility.NewestRelease;
import dev.palisade.compatibility.upgrade.Subprocess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the script in the newest release's {@code programs/shell} against one node with the settings
 * file beside it. With {@code -Dpalisade.shell.checkout=FOLDER}, {@link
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

  @TempDir private Path folder;

  @Test
  void theScriptOfAReleaseStillWorks() throws Exception {
    Path shell = NewestRelease.folder().resolve("programs/shell");
    List<Integer> ports = FreePorts.choose(2, new Random());
    String clients = "127.0.0.1:" + ports.getFirst();
    Path log = folder.resolve("node.log");
    ProcessBuilder server =
        inFolder(
            launcher(),
            "server",
            "--until-stdin-closes",
            "--config=" + shell.resolve("node.conf"),
            "--members=1=127.0.0.1:" + ports.getLast() + "," + clients);
    Process node = server.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Awaitility.await("the node serves or ends")
          .atMost(PATIENCE)
          .until(() -> !node.isAlive() || Files.readString(log).contains("serves clients"));
      assertThat(node.isAlive()).as(Files.readString(log)).isTrue();
      ProcessBuilder script = inFolder("/bin/sh", shell.resolve("jobs.sh").toString());
      script.environment().put("PALISADE_ENDPOINTS", clients);

      Subprocess ended = Subprocess.run(script, PATIENCE);

      assertThat(ended.exitCode()).as(ended.output() + Files.readString(log)).isZero();
    } finally {
      node.destroyForcibly().waitFor();
    }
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
