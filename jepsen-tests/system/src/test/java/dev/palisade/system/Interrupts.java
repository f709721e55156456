package dev.palisade.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Whether processes that this one starts react to Ctrl-C. */
public final class Interrupts {
  private Interrupts() {}

  /** An ignored signal is inherited, and a JVM leaves it ignored. */
  public static boolean areIgnored() throws IOException {
    Path status = Path.of("/proc/self/status");
    if (!Files.exists(status)) {
      return false;
    }
    String mask =
        Files.readAllLines(status).stream()
            .filter(line -> line.startsWith("SigIgn:"))
            .findFirst()
            .orElseThrow()
            .substring("SigIgn:".length())
            .strip();
    return (Long.parseUnsignedLong(mask, 16) & 2) != 0;
  }
}
