package dev.palisade.internal.processes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds the reason why a process exited in its log. */
public final class ExitReason {
  private static final String ERROR = " ERROR ";
  private static final String MESSAGE = " - ";

  private ExitReason() {}

  /**
   * The message of the last line logged as an error; without one, the last line that is not part of
   * a stack trace.
   *
   * @param start offset in the log at which this process began to write
   */
  public static String of(Path log, long start) {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(start);
      return of(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
    } catch (IOException e) {
      return "(no output)";
    }
  }

  private static String of(List<String> lines) {
    for (String line : lines.reversed()) {
      int error = line.indexOf(ERROR);
      if (error >= 0) {
        int message = line.indexOf(MESSAGE, error);
        return message < 0 ? line : line.substring(message + MESSAGE.length());
      }
    }
    return lines.reversed().stream()
        .filter(line -> !line.isBlank() && !Character.isWhitespace(line.charAt(0)))
        .filter(line -> !line.startsWith("Caused by"))
        .findFirst()
        .orElse("(no output)");
  }
}
