package dev.palisade.cli.watchdog;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The process between {@code palisade lock} and its command. It ends the command and its
 * descendants by a deadline that each renewal of the lock moves on.
 *
 * <p>W1: once the command runs, this thread waits for nothing but time, so no other process can
 * make it miss the deadline. W2: it reports {@code done} only when nothing of the command is left.
 */
final class Watchdog {
  private static final long IDLE_MILLIS = 200;
  private static final long ENDING_MILLIS = 20;

  /** A service manager signals the processes of a service one after the other. */
  private static final long SIGNAL_DELAY_MILLIS = 50;

  /** What the command leaves behind, such as a {@code tee}, often ends by itself at once. */
  private static final Duration LEFT_BEHIND_PAUSE = Duration.ofSeconds(1);

  private static final Duration LEFT_BEHIND_GRACE = Duration.ofSeconds(10);
  private static final int ENOENT = 2;
  private static final int ENOEXEC = 8;

  private final BlockingQueue<List<String>> messages = new LinkedBlockingQueue<>();
  private final Line lock;
  private final Duration grace;
  private final GuardedCommand.Detached detached;
  private final Witness witness = new Witness();
  private final Descendants descendants = new Descendants(witness.handle());

  /** Keeps W1: the witness may be stopped. */
  private final ScheduledExecutorService toWitness = Executors.newSingleThreadScheduledExecutor();

  private Deadline deadline = Deadline.now();
  private Set<ProcessHandle> leftToWitness = Set.of();
  private int command;
  private int exitCode = -1;
  private @Nullable Deadline askAt;
  private @Nullable Deadline killAt;
  private String outcome = "exited";

  private Watchdog(String[] args) throws IOException {
    lock = new Line(Integer.parseInt(args[0]));
    grace = Duration.parse(args[1]);
    detached = GuardedCommand.Detached.valueOf(args[2]);
  }

  /**
   * Takes the descriptor of the socket, the time to finish, and the rule for detached processes.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Watchdog watchdog = new Watchdog(args);
    try {
      watchdog.run();
    } catch (RuntimeException | Error defect) {
      defect.printStackTrace();
      watchdog.descendants.kill();
    } finally {
      Libc.call("_exit", 0); // The JVM would wait 300 ms for the threads that are blocked in C.
    }
  }

  private void run() throws InterruptedException {
    long inherited = ignoreSignals();
    lock.listen(messages::add);
    lock.send(List.of("ready", "" + System.nanoTime(), "" + descendants.isExact()));
    List<String> message = messages.take();
    for (; message.getFirst().equals("deadline"); message = messages.take()) {
      deadline = Deadline.of(message);
    }
    if (message.getFirst().equals("start") && start(Launch.of(message), inherited)) {
      watch();
    }
    witness.handle().destroyForcibly();
    lock.send(List.of("done", outcome, "" + exitCode));
  }

  /** Returns those that were ignored already. */
  private static long ignoreSignals() {
    long inherited = 0;
    for (PosixSignal signal : PosixSignal.values()) {
      inherited |= Libc.isIgnoring(Libc.ignore(signal.number())) ? signal.bit() : 0;
    }
    return inherited;
  }

  private boolean start(Launch launch, long inherited) {
    if (launch.umask() >= 0) {
      Libc.call("umask", launch.umask());
    }
    Libc.passOnOnly(Caller.descriptors());
    witness.reset();
    if (deadline.leftMillis() <= grace.toMillis()) {
      outcome = "late";
      return false;
    }
    command = spawn(launch, ~(launch.ignored() | inherited));
    if (command < 0) {
      outcome = "failed";
      exitCode = command == -ENOENT ? 127 : 126;
      lock.send(List.of("error", Libc.describe(-command)));
      return false;
    }
    // The command stays in the caller's group. What kills or stops that group must not reach here.
    if (Libc.call("setsid") < 0) {
      throw new IllegalStateException("cannot leave the process group of the command");
    }
    tellWitness();
    Thread.ofPlatform().daemon().name("reaper").start(this::reap);
    return true;
  }

  private static int spawn(Launch launch, long defaults) {
    if (!launch.folder().isEmpty() && !Libc.changeFolder(launch.folder())) {
      return -ENOENT;
    }
    int pid = Libc.spawn(launch.words(), launch.environment(), defaults, launch.blocked());
    if (pid != -ENOEXEC) {
      return pid;
    }
    // A script without #!, which shells run themselves.
    List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", "exec \"$@\"", "sh"));
    words.addAll(launch.words());
    return Libc.spawn(words, launch.environment(), defaults, launch.blocked());
  }

  private void reap() {
    for (Libc.Ended child = Libc.waitFor(-1); child.pid() > 0; child = Libc.waitFor(-1)) {
      if (child.pid() == command) {
        messages.add(List.of("exited", "" + child.exitCode()));
      }
    }
  }

  /** Keeps W2. */
  private void watch() throws InterruptedException {
    while (exitCode < 0 || !(mayLeaveTheRest() || descendants.haveEnded())) {
      long untilAsking = deadline.leftMillis() - grace.toMillis();
      long pause = killAt == null ? Math.clamp(untilAsking, 0, IDLE_MILLIS) : ENDING_MILLIS;
      List<String> message = messages.poll(pause, TimeUnit.MILLISECONDS);
      for (; message != null; message = messages.poll()) {
        handle(message);
      }
      if (deadline.leftMillis() <= grace.toMillis()) {
        end("late");
      }
      if (askAt != null && askAt.leftMillis() <= 0) {
        askAt = null;
        outcome = "left";
        descendants.askToEnd();
      }
      if (killAt != null && Math.min(killAt.leftMillis(), deadline.leftMillis()) <= 0) {
        descendants.kill();
      }
      tellWitness();
    }
  }

  /** Where processes can get away, chance would decide which of those left behind are ended. */
  private boolean mayLeaveTheRest() {
    return (detached == GuardedCommand.Detached.ALLOWED || !descendants.isExact())
        && outcome.equals("exited");
  }

  private void handle(List<String> message) {
    switch (message.getFirst()) {
      case "deadline" -> deadline = Deadline.of(message);
      case "signal" -> passOn(PosixSignal.valueOf(message.get(1)));
      case "exited" -> {
        exitCode = Integer.parseInt(message.get(1));
        if (killAt == null) {
          askAt = Deadline.now().plus(LEFT_BEHIND_PAUSE);
          killAt = askAt.plus(LEFT_BEHIND_GRACE);
        }
      }
      default -> end("ended"); // On request, or because palisade lock is gone.
    }
  }

  private void end(String why) {
    if (outcome.equals("exited") || outcome.equals("left")) {
      outcome = why;
      askAt = null;
      killAt = Deadline.now().plus(grace);
      descendants.askToEnd();
    }
  }

  /** Sends a signal to the command, unless it has got it as a member of the caller's group. */
  private void passOn(PosixSignal signal) {
    Runnable send =
        () -> {
          boolean hasGotIt =
              witness.hasSeen(signal)
                  && Libc.call("getpgid", command) == Libc.call("getpgid", witness.handle().pid());
          if (!hasGotIt) {
            ProcessHandle.current()
                .children()
                .filter(child -> child.pid() == command)
                .forEach(child -> signal.sendTo(child.pid()));
          }
        };
    var unused = toWitness.schedule(send, SIGNAL_DELAY_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void tellWitness() {
    Set<ProcessHandle> now = descendants.find();
    if (!now.equals(leftToWitness)) {
      leftToWitness = now;
      toWitness.execute(() -> witness.leave(now));
    }
  }
}
