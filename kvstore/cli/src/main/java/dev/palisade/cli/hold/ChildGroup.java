package dev.palisade.cli.hold;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.Reasons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * A command and all processes that it starts, which are ended together. If the system has {@code
 * setsid}, the command runs in its own process group. Descendants outside of that group are ended
 * one by one.
 */
final class ChildGroup {
  private static final long GRACE_MILLIS = 2_000;

  private final Process process;
  private final boolean isGroup;

  private ChildGroup(Process process, boolean isGroup) {
    this.process = process;
    this.isGroup = isGroup;
  }

  /** Starts it with the input and output of this process. */
  static ChildGroup start(List<String> command, Map<String, String> more, CommandEnvironment here)
      throws IOException {
    boolean isGroup = hasSetsid();
    List<String> words = new ArrayList<>();
    if (isGroup) {
      words.add("setsid");
    }
    words.addAll(command);
    ProcessBuilder builder =
        new ProcessBuilder(words).inheritIO().directory(here.workingFolder().toFile());
    builder.environment().putAll(more);
    try {
      return new ChildGroup(builder.start(), isGroup);
    } catch (IOException e) {
      throw Reasons.whileTrying("cannot run '" + command.get(0) + "'", e);
    }
  }

  private static boolean hasSetsid() {
    return Stream.of("/usr/bin/setsid", "/bin/setsid").anyMatch(at -> Files.exists(Path.of(at)));
  }

  /** Waits for the command; returns its exit code, 128 and the signal if a signal ended it. */
  int waitFor() throws InterruptedException {
    return process.waitFor();
  }

  /**
   * Ends it: SIGTERM, then SIGKILL for processes that still run after two seconds. Returns when
   * that is done, also if another thread began it.
   */
  synchronized void end() {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    signal("TERM", all);
    awaitEnd(all);
    signal("KILL", all);
    awaitEnd(all);
  }

  private static void awaitEnd(List<ProcessHandle> all) {
    CompletableFuture<?>[] ends =
        all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(ends).get(GRACE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stillRuns) {
      // SIGKILL comes next, or waits for a system call to end.
    }
  }

  private void signal(String name, List<ProcessHandle> all) {
    boolean hasGroupGotIt = isGroup && signalGroup(name);
    all.stream()
        .filter(each -> !(hasGroupGotIt && isInGroup(each)))
        .forEach(each -> endOne(each, name));
  }

  /** Programs such as {@code timeout} move their children to another group. */
  private boolean isInGroup(ProcessHandle each) {
    try {
      String stat = Files.readString(Path.of("/proc/" + each.pid() + "/stat"), ISO_8859_1);
      // After the name of the program: state, parent, group.
      return stat.substring(stat.lastIndexOf(')')).split(" ", 5)[3].equals("" + process.pid());
    } catch (IOException unknown) {
      return false;
    }
  }

  private static void endOne(ProcessHandle each, String name) {
    boolean unused = name.equals("KILL") ? each.destroyForcibly() : each.destroy();
  }

  private boolean signalGroup(String name) {
    try {
      return new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + " -- -" + process.pid())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException noShell) {
      return false;
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
