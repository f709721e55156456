package dev.palisade.system.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.harness.cluster.FailingCalls;
import dev.palisade.harness.cluster.Libraries;
import dev.palisade.harness.cluster.Preload;
import dev.palisade.harness.internal.programs.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whichever write, sync, rename or creation of a file fails, a replica keeps every acknowledged
 * entry in a whole state, and a lack of space only pauses it. See {@link ErrorSweep}.
 */
@Tag("long")
class DiskErrorsIT {
  private static final int RUNS =
      Integer.getInteger("palisade.errors", Boolean.getBoolean("tests.full") ? 1_000_000 : 64);
  private static final long SEED = Long.getLong("palisade.errors.seed", new Random().nextLong());

  @TempDir private Path folder = Path.of("");

  @BeforeEach
  void needsTheLibrary() {
    assumeTrue(
        Libraries.unavailableReason(Preload.DISK).isEmpty(),
        () -> Libraries.unavailableReason(Preload.DISK).orElseThrow());
  }

  @Test
  void noErrorOfTheDiskLosesAnAcknowledgedEntryOrTearsTheState() throws Exception {
    assertThat(sweep(RUNS, Map.of())).contains("sync=", "write=");
  }

  @Test
  void aFullDiskIsRecognizedInGerman() throws Exception {
    assumeTrue(
        Programs.find("localedef").isPresent()
            && Files.exists(Path.of("/usr/share/i18n/locales/de_DE"))
            && Files.exists(Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo")),
        "needs glibc's locales and translations, in Debian the packages locales and libc-l10n");
    Path locales = Files.createDirectory(folder.resolve("locales"));
    String german = "de_DE.UTF-8";
    run(List.of("localedef", "-i", "de_DE", "-f", "UTF-8", locales + "/" + german), Map.of());

    String said =
        sweep(32, Map.of("LOCPATH", locales.toString(), "LC_ALL", german, "LANGUAGE", "de"));

    assertThat(said).contains("a full disk reads: ").doesNotContain("No space left");
  }

  private String sweep(int runs, Map<String, String> locale) throws Exception {
    Map<String, String> variables = new HashMap<>(locale);
    variables.putAll(FailingCalls.environment(Files.createDirectory(folder.resolve("runs"))));
    String said =
        run(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx1g",
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                ErrorSweep.class.getName(),
                folder.resolve("leader").toString(),
                Integer.toString(runs),
                Long.toString(SEED)),
            variables);
    System.out.println(said.lines().toList().getLast());
    return said;
  }

  private String run(List<String> command, Map<String, String> variables)
      throws IOException, InterruptedException {
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().putAll(variables);
    Process process = builder.start();
    boolean hasEnded;
    try {
      hasEnded = process.waitFor(45, TimeUnit.MINUTES);
    } finally {
      process.destroyForcibly().waitFor();
    }
    String said = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    assertThat(hasEnded && process.exitValue() == 0)
        .withFailMessage(
            "%s; repeat with ./scripts/test DiskErrorsIT -Dpalisade.errors=%d"
                + " -Dpalisade.errors.seed=%d%n%s",
            hasEnded ? "it ends with " + process.exitValue() : "it hangs", RUNS, SEED, said)
        .isTrue();
    return said;
  }
}
