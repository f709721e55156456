package dev.palisade.harness.cluster;

import dev.palisade.internal.processes.ProcessIdentity;
import dev.palisade.internal.processes.ProcessIdentity.Life;
import java.io.IOException;

/**
 * A child process, with failures as {@link ClusterException}. The reaper kills it if this program
 * is killed.
 *
 * @param name for errors, such as {@code node 1}
 */
record Child(String name, Process process, ProcessIdentity identity) {
  private interface Action {
    boolean run() throws IOException, InterruptedException;
  }

  static Child start(String name, ProcessBuilder builder, Reaper reaper) throws IOException {
    Process process = builder.start();
    ProcessIdentity identity = ProcessIdentity.of(process);
    reaper.watch(identity);
    return new Child(name, process, identity);
  }

  Life life() {
    return identity.life();
  }

  boolean kill() {
    return run(() -> identity.kill() && isCollected());
  }

  boolean stop() {
    return run(() -> identity.stop() && isCollected());
  }

  /** Waits until this JVM has collected the exit code; until then, the process id still exists. */
  private boolean isCollected() throws InterruptedException {
    process.waitFor();
    return true;
  }

  /** Returns once the process has stopped; false if it was not running. */
  boolean pause() {
    return life() == Life.RUNNING && run(identity::pause);
  }

  /** False if the process was not frozen. */
  boolean resume() {
    return life() == Life.PAUSED && run(identity::resume);
  }

  private boolean run(Action action) {
    try {
      return action.run();
    } catch (IOException e) {
      throw new ClusterException(name + ": " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClusterException("interrupted while waiting for " + name, e);
    }
  }
}
