package dev.palisade.compatibility.upgrade;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A program that has run to its end.
 *
 * @param output all of its standard output and standard error
 */
public record Subprocess(int exitCode, String output) {
  private static final int MOST_CHARACTERS = 8_000;

  /**
   * Runs a program, and kills it and its children if it takes too long.
   *
   * @throws IOException if it cannot start, or does not end in time
   */
  public static Subprocess run(ProcessBuilder program, Duration patience)
      throws IOException, InterruptedException {
    Path log = Files.createTempFile("palisade-", ".log");
    try {
      Process process = program.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        process.getOutputStream().close();
        if (!process.waitFor(patience)) {
          throw new IOException(
              "%s did not end within %s:%n%s"
                  .formatted(program.command(), patience, tail(read(log))));
        }
        return new Subprocess(process.exitValue(), read(log));
      } finally {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    } finally {
      Files.delete(log);
    }
  }

  /** The same for a program that must succeed. */
  static void succeed(ProcessBuilder program, Duration patience)
      throws IOException, InterruptedException {
    Subprocess ended = run(program, patience);
    if (ended.exitCode() != 0) {
      throw new IOException(
          "%s ended with %d:%n%s"
              .formatted(program.command(), ended.exitCode(), tail(ended.output())));
    }
  }

  private static String read(Path log) throws IOException {
    return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
  }

  private static String tail(String text) {
    return text.substring(Math.max(0, text.length() - MOST_CHARACTERS));
  }
}
