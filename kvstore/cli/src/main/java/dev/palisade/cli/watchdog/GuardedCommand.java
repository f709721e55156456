package dev.palisade.cli.watchdog;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.LossReason;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command under a {@link Watchdog}, as the holder of the lock sees it. Without renewals, a time
 * to live of 10 s passes like this:
 *
 * <pre>
 *   0 s             3.3 s            6.9 s       8.9 s      10 s
 *   renewal sent    next one is due  SIGTERM     SIGKILL    another client may get the lock
 * </pre>
 */
public final class GuardedCommand implements AutoCloseable {
  /** Whether processes that the command detaches or leaves behind may outlive the lock. */
  public enum Detached {
    ENDED,
    ALLOWED
  }

  private static final Duration LEAST_ADVISED_TTL = Duration.ofSeconds(1);
  private static final Duration MOST_GRACE = Duration.ofSeconds(2);
  private static final Duration MOST_TIME_TO_DIE = Duration.ofSeconds(1);
  private static final Duration MOST_LOOK_INTERVAL = Duration.ofMillis(50);
  private static final int AF_UNIX = 1;
  private static final int SOCK_STREAM = 1;

  private final BlockingQueue<List<String>> messages = new LinkedBlockingQueue<>();
  private final CompletableFuture<Libc.Ended> watchdogEnded = new CompletableFuture<>();
  private final long startNanos = System.nanoTime();
  private final GlobalOptions options;
  private final Duration timeToDie;
  private final Duration lookInterval;
  private final Detached detached;
  private final Line watchdog;

  private volatile @Nullable LockHandle held;
  private volatile boolean isDone;
  private volatile LossReason loss = LossReason.NOT_RENEWED;

  /**
   * Starts the watchdog, but not yet the command.
   *
   * @param ttl of the lock
   * @throws CommandFailed if a command could outlive its lock here
   */
  public GuardedCommand(GlobalOptions options, Duration ttl, Detached detached)
      throws InterruptedException {
    requireSupportedSystem();
    this.options = options;
    this.detached = detached;
    timeToDie = shorter(ttl.dividedBy(10), MOST_TIME_TO_DIE);
    Duration grace = shorter(ttl.dividedBy(5), MOST_GRACE);
    lookInterval = shorter(ttl.dividedBy(20), MOST_LOOK_INTERVAL);
    if (ttl.isPositive() && ttl.compareTo(LEAST_ADVISED_TTL) < 0) {
      options.warn(
          "with a time to live of %d ms, one slow renewal ends the command, which then has %d ms to finish; prefer 1s or more"
              .formatted(ttl.toMillis(), grace.toMillis()));
    }
    watchdog = startWatchdog(grace);
    watchdog.listen(messages::add);
    try {
      requireReady(messages.take());
    } catch (CommandFailed | InterruptedException failure) {
      close();
      throw failure;
    }
  }

  private static Duration shorter(Duration one, Duration other) {
    return Stream.of(one, other).min(Comparator.naturalOrder()).orElseThrow();
  }

  private static void requireSupportedSystem() {
    String system = System.getProperty("os.name", "");
    if (!Libc.IS_LINUX && !system.startsWith("Mac")) {
      throw unsafe("it is not supported on " + system + "; use Linux or macOS");
    }
    if (Libc.IS_LINUX && !isOwnProcMounted()) {
      throw unsafe("/proc does not show this process; mount the /proc of its PID namespace");
    }
    if (!Files.isExecutable(Path.of("/bin/sh"))) {
      throw unsafe("there is no /bin/sh; install a shell");
    }
  }

  private static boolean isOwnProcMounted() {
    return Files.exists(Path.of("/proc/self/task/" + ProcessHandle.current().pid()));
  }

  private static CommandFailed unsafe(String cause) {
    return new CommandFailed(ExitCode.ERROR, "cannot tie the command to the lock: " + cause);
  }

  private Line startWatchdog(Duration grace) {
    int[] ends;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment pair = arena.allocate(JAVA_INT, 2);
      if (Libc.call("socketpair", AF_UNIX, SOCK_STREAM, 0, pair.address()) != 0) {
        throw unsafe("no socket for its watchdog could be opened; raise the limit of open files");
      }
      ends = pair.toArray(JAVA_INT);
    }
    Set<Integer> inherited = new HashSet<>(Caller.descriptors());
    inherited.add(ends[1]);
    Libc.passOnOnly(inherited);
    List<String> environment =
        Caller.ownEnvironment().stream()
            .filter(each -> !each.matches("(?s)(JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS=.*"))
            .toList();
    int pid = Libc.spawn(watchdogCommand(ends[1], grace), environment, 0, 0);
    Libc.call("close", ends[1]);
    if (pid < 0) {
      Libc.call("close", ends[0]);
      throw unsafe("its watchdog does not start: " + Libc.describe(-pid));
    }
    Thread.ofPlatform().daemon().start(() -> watchdogEnded.complete(Libc.waitFor(pid)));
    return new Line(ends[0]);
  }

  private List<String> watchdogCommand(int socket, Duration grace) {
    return Stream.of(
            Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-Xrs",
            "-Xms4m",
            "-Xmx64m",
            "-Xlog:disable",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-XX:+DisableAttachMechanism",
            "-XX:-MaxFDLimit", // The command inherits the limit of open files.
            "-Dpalisade.caller.descriptors="
                + System.getProperty("palisade.caller.descriptors", ""),
            "-cp",
            System.getProperty("java.class.path", ""),
            Watchdog.class.getName(),
            "" + socket,
            grace.toString(),
            detached.name())
        .map(Caller::bytesOf)
        .toList();
  }

  private void requireReady(List<String> message) {
    if (!message.getFirst().equals("ready")) {
      throw unsafe("its watchdog ended with exit code " + watchdogEnded.join().exitCode());
    }
    long nanos = Long.parseLong(message.get(1));
    if (nanos - startNanos < 0 || System.nanoTime() - nanos < 0) {
      throw unsafe("its watchdog reads another clock than this process; use a HotSpot JVM");
    }
    if (detached == Detached.ENDED && !Boolean.parseBoolean(message.get(2))) {
      options.warn(
          "this system cannot follow processes that the command detaches or leaves behind, so they"
              + " may outlive the lock; use Linux, or give --allow-detached to accept that");
    }
  }

  /**
   * Runs the command. When this returns, nothing of it is left.
   *
   * @param variables for the command, in addition to those of the caller
   * @return its exit code; 128 and the signal if a signal ended it
   * @throws CommandFailed if it could not be started, or had to be ended
   */
  public int run(List<String> command, Map<String, String> variables, LockHandle lock)
      throws InterruptedException {
    Launch launch = Caller.launch(command, variables, options.environment().workingFolder());
    held = lock;
    // Through the queue, so that the watchdog hears of these only after the start.
    lock.onLost(reason -> messages.add(List.of("lost", reason.name())));
    try (CaughtSignals _ =
        new CaughtSignals(each -> messages.add(List.of("signal", each.name())))) {
      long told = tellDeadline(lock);
      watchdog.send(launch.toMessage());
      String error = "";
      while (true) {
        List<String> message = messages.poll(lookInterval.toNanos(), TimeUnit.NANOSECONDS);
        if (lock.safeUntil() != told && lock.isHeld()) {
          told = tellDeadline(lock);
        }
        if (message == null) {
          continue;
        }
        switch (message.getFirst()) {
          case "signal" -> watchdog.send(message);
          case "error" -> error = "cannot run '" + command.getFirst() + "': " + message.get(1);
          case "lost" -> {
            loss = LossReason.valueOf(message.get(1));
            watchdog.send(List.of("end"));
          }
          case "done" -> {
            isDone = true;
            return result(lock.name(), message.get(1), Integer.parseInt(message.get(2)), error);
          }
          default ->
              throw new CommandFailed(
                  ExitCode.ERROR,
                  "the watchdog of the command died, which kills the command; lock '"
                      + lock.name()
                      + "' stays taken until its time to live has passed");
        }
      }
    } finally {
      close();
    }
  }

  /** Returns the end of the lease that the deadline stands for. */
  private long tellDeadline(LockHandle lock) {
    long safeUntil = lock.safeUntil();
    // The clocks are read first, so a pause here makes the deadline earlier, never later.
    watchdog.send(Deadline.now().plus(lock.remaining().minus(timeToDie)).toMessage());
    return safeUntil;
  }

  private int result(String lock, String outcome, int exitCode, String error) {
    switch (outcome) {
      case "failed" -> throw new CommandFailed(exitCode, error);
      case "late", "ended" ->
          throw new CommandFailed(
              ExitCode.FENCED,
              "lock '%s' was lost (%s); %s the command"
                  .formatted(lock, loss, exitCode < 0 ? "did not start" : "ended"));
      case "left" ->
          options.warn("ended processes that the command left behind; --allow-detached keeps them");
      default -> {}
    }
    return exitCode;
  }

  /**
   * Ends the command if it runs, and waits for that. Unless the watchdog has confirmed the end, the
   * lock can no longer be released: it expires. Any thread may call this.
   */
  @Override
  public void close() {
    watchdog.send(List.of("end"));
    LockHandle lock = held;
    if (lock != null) {
      watchdogEnded.join();
      if (!isDone) {
        lock.letExpire();
      }
    }
  }
}
