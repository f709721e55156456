package dev.palisade.harness.cluster;

import dev.palisade.internal.processes.ProcessIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A shell that outlives this process. If this process is killed, the shell kills the nodes,
 * including paused ones, and removes the network. Otherwise it does nothing. Thread-safe.
 */
final class Reaper implements AutoCloseable {
  private final Process shell;
  private final Writer orders;

  private Reaper(Process shell) {
    this.shell = shell;
    this.orders = shell.outputWriter(StandardCharsets.UTF_8);
  }

  /**
   * Starts the shell.
   *
   * @param cleanup shell commands, one line each
   */
  static Reaper start(List<String> cleanup) {
    try (InputStream script = Reaper.class.getResourceAsStream("reaper.sh")) {
      if (script == null) {
        throw new IOException("reaper.sh is missing beside " + Reaper.class.getName());
      }
      String text = new String(script.readAllBytes(), StandardCharsets.UTF_8);
      ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", text, "palisade-reaper");
      builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
      builder.redirectError(ProcessBuilder.Redirect.DISCARD);
      Reaper reaper = new Reaper(builder.start());
      cleanup.forEach(reaper::run);
      return reaper;
    } catch (IOException e) {
      throw new ClusterException(
          "could not start /bin/sh, which would kill the nodes after a crash of this program", e);
    }
  }

  /**
   * Makes the shell kill a process if this one dies. Works only where /proc distinguishes the
   * process from a later one with the same id.
   */
  void watch(ProcessIdentity process) {
    process.startTicks().ifPresent(ticks -> order("pid " + process.pid() + ":" + ticks));
  }

  /** Makes the shell run a command of one line if this process dies, after it killed the nodes. */
  void run(String command) {
    order("run " + command);
  }

  private synchronized void order(String line) {
    try {
      orders.write(line + "\n");
      orders.flush();
    } catch (IOException e) {
      throw new ClusterException(
          "the shell that would kill the nodes after a crash of this program has ended", e);
    }
  }

  /** Lets the shell exit without doing anything. */
  @Override
  public void close() {
    try {
      order("bye");
      orders.close();
      shell.waitFor();
    } catch (ClusterException | IOException gone) {
      shell.destroyForcibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
