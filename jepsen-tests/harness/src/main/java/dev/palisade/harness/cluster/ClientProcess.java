package dev.palisade.harness.cluster;

import dev.palisade.internal.processes.ProcessIdentity.Life;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * A client in a separate process, which can be frozen at any moment. It never outlives its cluster.
 * Thread-safe.
 */
public final class ClientProcess implements AutoCloseable {
  private final Child child;

  private ClientProcess(Child child) {
    this.child = child;
  }

  /**
   * Starts one.
   *
   * @param name for errors
   * @param errors receives its standard error
   */
  static ClientProcess start(String name, List<String> line, Path errors, Reaper reaper) {
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
    try {
      return new ClientProcess(Child.start(name, builder, reaper));
    } catch (IOException e) {
      throw new ClusterException("could not start " + name + ": " + line, e);
    }
  }

  /** Its standard input. */
  public OutputStream input() {
    return child.process().getOutputStream();
  }

  /** Its standard output. */
  public InputStream output() {
    return child.process().getInputStream();
  }

  /** Whether the process exists, running or paused. */
  public boolean isAlive() {
    return child.life() != Life.GONE;
  }

  /** Its process id. */
  public long pid() {
    return child.identity().pid();
  }

  /** Freezes the process and returns once it has stopped; false if it is not running. */
  public synchronized boolean pause() {
    return child.pause();
  }

  /** Resumes the process; false if it is not frozen. */
  public synchronized boolean resume() {
    return child.resume();
  }

  /**
   * Closes its input, which asks it to end, and waits.
   *
   * @return its exit code; empty when it still runs after this time
   */
  public OptionalInt end(long millis) {
    try {
      child.process().getOutputStream().close();
    } catch (IOException ended) {
      // The process has closed its input itself: it is exiting or has exited.
    }
    try {
      return child.process().waitFor(millis, TimeUnit.MILLISECONDS)
          ? OptionalInt.of(child.process().exitValue())
          : OptionalInt.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return OptionalInt.empty();
    }
  }

  /** Kills the process, frozen or not, and waits until it has exited. Idempotent. */
  @Override
  public synchronized void close() {
    child.kill();
  }
}
