package dev.palisade.system.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.palisade.cli.Repository;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.system.Interrupts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(700)
@Tag("long")
class DemoIT {
  @TempDir private Path folder = Path.of("");

  @AfterEach
  void endWhatIsLeft() {
    nodesLeft().forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void everyStepHoldsAndNothingIsLeftBehind() throws Exception {
    Process demo = start();
    assertThat(demo.waitFor(600, TimeUnit.SECONDS)).as("the demo ends").isTrue();
    assertThat(output()).contains("8 of 8 steps succeeded").doesNotContain("FAILED", "\u001b[");
    assertThat(errors()).isEmpty();
    assertThat(demo.exitValue()).isEqualTo(ExitCode.OK);
    assertNothingIsLeft();
  }

  @Test
  @Tag("slow")
  void ctrlCLeavesNothingBehindEither() throws Exception {
    assumeFalse(
        Interrupts.areIgnored(), "this run was started with SIGINT ignored, as shells do by &");
    Process demo = start();
    await("the cluster is up")
        .atMost(Duration.ofSeconds(60))
        .until(() -> output().contains("a majority agreed"));
    interrupt(demo);
    assertThat(demo.waitFor(30, TimeUnit.SECONDS)).as("the demo ends").isTrue();
    assertThat(demo.exitValue()).isEqualTo(ExitCode.INTERRUPTED);
    assertNothingIsLeft();
  }

  @Test
  @Tag("slow")
  void aWatchedDemoServesTheConsoleAndItsNodesEndIfItIsKilled() throws Exception {
    Process demo = start("--watch");
    Matcher address =
        await("the address of the console")
            .atMost(Duration.ofSeconds(60))
            .until(() -> Pattern.compile("(http://\\S+)\\s").matcher(output()), Matcher::find);
    try (InputStream page = URI.create(address.group(1)).toURL().openStream()) {
      assertThat(page).asString(StandardCharsets.UTF_8).contains("<title>Palisade");
    }
    demo.destroyForcibly();
    await("no node is left").atMost(Duration.ofSeconds(60)).until(() -> nodesLeft().isEmpty());
  }

  private Process start(String... options) throws IOException {
    Path temporary = Files.createDirectory(folder.resolve("tmp"));
    ProcessBuilder builder =
        new ProcessBuilder(Repository.launcher().toString(), "demo", "--timeout=3m")
            .directory(folder.toFile())
            .redirectOutput(folder.resolve("out").toFile())
            .redirectError(folder.resolve("err").toFile());
    builder.command().addAll(List.of(options));
    builder.environment().keySet().removeIf(name -> name.endsWith("DISPLAY")); // No browser.
    builder.environment().put("PALISADE_BUILD", "never");
    builder
        .environment()
        .put(
            "PALISADE_JVM",
            System.getenv().getOrDefault("PALISADE_JVM", "") + " -Djava.io.tmpdir=" + temporary);
    return builder.start();
  }

  private static void interrupt(Process process) throws Exception {
    Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -INT " + process.pid()).start();
    assertThat(kill.waitFor()).isZero();
  }

  private void assertNothingIsLeft() throws IOException {
    assertThat(nodesLeft()).as("processes").isEmpty();
    try (Stream<Path> files = Files.list(folder.resolve("tmp"))) {
      assertThat(files).as("temporary files").isEmpty();
    }
  }

  /** The command line of a node names its folder, which is inside this test's folder. */
  private List<ProcessHandle> nodesLeft() {
    return ProcessHandle.allProcesses()
        .filter(
            process ->
                process
                    .info()
                    .arguments()
                    .map(arguments -> String.join(" ", arguments))
                    .filter(arguments -> arguments.contains("--data=" + folder.toAbsolutePath()))
                    .isPresent())
        .toList();
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve("out"));
  }

  private String errors() throws IOException {
    return Files.readString(folder.resolve("err"));
  }
}
