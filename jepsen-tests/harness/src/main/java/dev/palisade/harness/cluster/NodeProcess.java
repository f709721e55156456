package dev.palisade.harness.cluster;

import dev.palisade.internal.processes.ExitReason;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The process of one node, and its successors after restarts. A thread that sends a signal holds
 * the monitor, so that no signal can reach a process that another thread has just replaced.
 */
final class NodeProcess {
  private static final long KILL_MILLIS = 10_000;

  private final NodePlan plan;
  private final Supplier<List<String>> command;
  private final Reaper reaper;
  private @Nullable Child child;

  /** Offset in the log at which this process began to write. */
  private long logStart;

  private boolean isOver;

  /** Whether the process was asked to exit. */
  private boolean ending = true;

  NodeProcess(NodePlan plan, Supplier<List<String>> command, Reaper reaper) {
    this.plan = plan;
    this.command = command;
    this.reaper = reaper;
  }

  NodePlan plan() {
    return plan;
  }

  Path log() {
    return plan.directory().resolve("node.log");
  }

  synchronized Life life() {
    return child == null
        ? Life.DOWN
        : switch (child.life()) {
          case RUNNING -> Life.UP;
          case PAUSED -> Life.PAUSED;
          case GONE -> Life.DOWN;
        };
  }

  synchronized boolean isEndingOfItself() {
    return !ending && child != null && life() == Life.DOWN;
  }

  synchronized int exitCode() {
    return child != null && life() == Life.DOWN && await(child.process(), KILL_MILLIS)
        ? child.process().exitValue()
        : 0;
  }

  /** Why the last process exited. */
  synchronized String exitReason() {
    return ExitReason.of(log(), logStart);
  }

  synchronized OptionalLong pid() {
    return child == null || life() == Life.DOWN
        ? OptionalLong.empty()
        : OptionalLong.of(child.identity().pid());
  }

  synchronized boolean start() {
    if (isOver || life() != Life.DOWN) {
      return false;
    }
    List<String> line = command.get();
    ProcessBuilder builder = new ProcessBuilder(line);
    File log = log().toFile();
    builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log));
    try {
      Files.createDirectories(plan.directory());
      logStart = log.length();
      child = Child.start("node " + plan.number(), builder, reaper);
      ending = false;
      return true;
    } catch (IOException e) {
      throw new ClusterException("could not start node " + plan.number() + ": " + line.get(0), e);
    }
  }

  synchronized boolean kill() {
    if (child == null || life() == Life.DOWN) {
      return false;
    }
    ending = true;
    return child.kill();
  }

  /** Kills the process and prevents it from being started again. */
  synchronized void end() {
    isOver = true;
    kill();
  }

  synchronized boolean stop() {
    if (child == null || life() == Life.DOWN) {
      return false;
    }
    ending = true;
    return child.stop();
  }

  /** Returns once the process has stopped. */
  synchronized boolean pause() {
    return child != null && child.pause();
  }

  synchronized boolean resume() {
    return child != null && child.resume();
  }

  /** Whether the process exited in time. */
  boolean awaitEnd(long millis) {
    Child present;
    synchronized (this) {
      present = child;
    }
    return present == null || await(present.process(), millis);
  }

  private static boolean await(Process process, long millis) {
    try {
      return process.waitFor(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClusterException("interrupted while process " + process.pid() + " ended", e);
    }
  }
}
