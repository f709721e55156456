package dev.palisade.cli.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Sizes a node with the launcher's own script, {@code memory.sh}, so that both agree. */
final class ServerMemory {
  private static final String FAIL = "set -eu; fail() { printf %s \"$1\"; exit 1; }\n";
  private static final String PRINT = "\nsize_server \"$@\"; printf %s \"$memory\"";

  private ServerMemory() {}

  /**
   * The flags of the JVM for one of so many nodes that share this machine.
   *
   * @param root what precedes {@code /proc} and {@code /sys}; empty except in tests
   * @throws IOException if the environment names a size that is not valid
   */
  static List<String> flags(int nodes, Map<String, String> environment, String root)
      throws IOException {
    String script = FAIL + ServerProgram.resource("memory.sh") + PRINT;
    ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", script, "palisade", Integer.toString(nodes), root);
    for (String name : List.of("PALISADE_MEMORY", "PALISADE_JVM")) {
      builder.environment().put(name, environment.getOrDefault(name, ""));
    }
    Process shell = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (shell.onExit().join().exitValue() != 0) {
      throw new IOException(
          said.isEmpty() ? "cannot size a node; set PALISADE_MEMORY, for example to 2g" : said);
    }
    return List.of(said.split("\\s+"));
  }
}
