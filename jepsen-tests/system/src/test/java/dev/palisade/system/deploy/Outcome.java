package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** How a program ended, and what it wrote to both of its outputs. */
record Outcome(int exitCode, String text) {
  /** Skips the test unless these programs are on the PATH. */
  static void assumeInstalled(String... programs) {
    for (String program : programs) {
      assumeTrue(
          Arrays.stream(System.getenv("PATH").split(":", -1))
              .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
          program + " is not on the PATH");
    }
  }

  /** Runs a script that stops at its first failure. */
  static Outcome ofScript(String script) throws IOException, InterruptedException {
    return of(List.of("sh", "-ec", script));
  }

  /** Runs a program, for at most ten minutes. */
  static Outcome of(List<String> command) throws IOException, InterruptedException {
    Path log = Files.createTempFile("deploy", ".log");
    Process process = start(command, log);
    try {
      boolean ended = process.waitFor(10, TimeUnit.MINUTES);
      assertThat(ended).as("%s ends; it wrote %s", command, Files.readString(log)).isTrue();
      return new Outcome(process.exitValue(), Files.readString(log));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      Files.delete(log);
    }
  }

  /** Starts a program that appends to this log. */
  static Process start(List<String> command, Path log) throws IOException {
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** The text of a program that must have succeeded. */
  String ok() {
    assertThat(exitCode).as(text).isZero();
    return text;
  }
}
