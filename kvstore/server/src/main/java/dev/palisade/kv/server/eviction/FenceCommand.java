package dev.palisade.kv.server.eviction;

import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The operator's command that stops another node, for example by its power supply. It gets the id
 * of the node, a number that rises with each eviction, and the reason as arguments; no shell is
 * involved.
 *
 * @param words the program and its first arguments; empty for none
 */
record FenceCommand(List<String> words) {
  /** A command that takes longer is killed, and counts as failed. */
  static final int TIMEOUT_SECONDS = 30;

  private static final int MOST_OUTPUT = 2_000;

  /**
   * How a call ended.
   *
   * @param exitCode -1 if the command could not be started or was killed
   * @param output the beginning of what it printed
   */
  record Answer(int exitCode, String output) {
    /** Whether the node is stopped. */
    boolean isDone() {
      return exitCode == 0;
    }
  }

  boolean isGiven() {
    return !words.isEmpty();
  }

  /** Calls the command and waits for its end. */
  Answer call(NodeId node, long number, String reason) throws InterruptedException {
    List<String> arguments = new ArrayList<>(words);
    arguments.addAll(List.of(String.valueOf(node.value()), String.valueOf(number), reason));
    @Nullable Path output = null;
    @Nullable Process process = null;
    try {
      output = Files.createTempFile("palisade-fence", ".out");
      process =
          new ProcessBuilder(arguments)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      process.getOutputStream().close();
      boolean ended = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      String text = beginning(output);
      return ended
          ? new Answer(process.exitValue(), text)
          : new Answer(-1, "killed after %d s; %s".formatted(TIMEOUT_SECONDS, text));
    } catch (IOException e) {
      return new Answer(-1, String.valueOf(e.getMessage()));
    } finally {
      if (process != null) {
        process.destroyForcibly();
      }
      if (output != null) {
        output.toFile().delete();
      }
    }
  }

  private static String beginning(Path output) throws IOException {
    try (var in = Files.newInputStream(output)) {
      return new String(in.readNBytes(MOST_OUTPUT), StandardCharsets.UTF_8).strip();
    }
  }
}
