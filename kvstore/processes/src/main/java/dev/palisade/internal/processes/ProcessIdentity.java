package dev.palisade.internal.processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * Identifies one process of this machine permanently: by its id, and by what distinguishes it from
 * a later process with the same id. Only a process that matches both gets a signal. Need not be a
 * child of this one.
 *
 * @param pid the process id
 * @param birth when it was started: boot id and kernel ticks on Linux, where a step of the wall
 *     clock must not change it; seconds since 1970 elsewhere
 */
public record ProcessIdentity(long pid, String birth) {
  /** The state of a process. */
  public enum Life {
    RUNNING,
    /** Stopped by a signal; SIGCONT resumes it. */
    PAUSED,
    /** Ended, whether or not its parent has collected it or its id was reused. */
    GONE
  }

  private static final Path PROC = Path.of("/proc");
  private static final long STOP_MILLIS = 10_000;
  private static final long KILL_MILLIS = 10_000;
  private static final long SIGNAL_MILLIS = 5_000;

  /** A process usually freezes within this time, so it is not worth a sleep. */
  private static final long SPIN_NANOS = 1_000_000;

  /** The process that has this id now; empty if there is none. */
  public static Optional<ProcessIdentity> ofRunning(long pid) {
    return birthOf(pid).map(birth -> new ProcessIdentity(pid, birth));
  }

  /** A child of this process, which may have ended. */
  public static ProcessIdentity of(Process child) {
    return ofRunning(child.pid()).orElseGet(() -> new ProcessIdentity(child.pid(), "ended"));
  }

  /** The current state of this process. */
  public Life life() {
    if (!birthOf(pid).equals(Optional.of(birth))) {
      return Life.GONE;
    }
    return switch (stateLetter(pid)) {
      case 'T', 't' -> Life.PAUSED;
      // After a kill, the first thread may end before the others, which still hold files and their
      // locks.
      case 'Z' -> threadsOf(pid) > 1 ? Life.RUNNING : Life.GONE;
      case 'X', 'x' -> Life.GONE;
      default -> Life.RUNNING;
    };
  }

  /**
   * Sends a signal, unless the process is gone, and does not wait for its effect.
   *
   * @return whether it was sent
   */
  public boolean signal(Signal signal) {
    return life() != Life.GONE && signal.send(pid);
  }

  /**
   * Kills the process, frozen or not, and waits until it has ended.
   *
   * @return false if it had ended before
   * @throws IOException if it is still running after ten seconds
   */
  public boolean kill() throws IOException, InterruptedException {
    return signalUntil(Signal.KILL, Life.GONE, KILL_MILLIS);
  }

  /**
   * Asks the process to end with SIGTERM, and kills it if it has not ended after ten seconds. A
   * frozen process is killed at once, because it cannot react.
   *
   * @return false if it had ended before
   */
  public boolean stop() throws IOException, InterruptedException {
    if (life() == Life.PAUSED) {
      return kill();
    }
    if (!signal(Signal.TERM)) {
      return false;
    }
    if (!await(Life.GONE, STOP_MILLIS)) {
      kill();
    }
    return true;
  }

  /**
   * Freezes the process with SIGSTOP and waits until it has stopped: after the signal it may still
   * execute some instructions.
   *
   * @return false if it has ended
   */
  public boolean pause() throws IOException, InterruptedException {
    return signalUntil(Signal.STOP, Life.PAUSED, SIGNAL_MILLIS);
  }

  /**
   * Resumes the process after {@link #pause}.
   *
   * @return false if it has ended
   */
  public boolean resume() throws IOException, InterruptedException {
    return signalUntil(Signal.CONT, Life.RUNNING, SIGNAL_MILLIS);
  }

  private boolean signalUntil(Signal signal, Life wanted, long millis)
      throws IOException, InterruptedException {
    if (!signal(signal)) {
      return false;
    }
    boolean isThere = await(wanted, millis);
    if (!isThere && life() != Life.GONE) {
      throw new IOException(
          "process %d is not %s %,d ms after SIG%s"
              .formatted(pid, wanted.name().toLowerCase(Locale.ROOT), millis, signal));
    }
    return isThere;
  }

  /**
   * Waits until the process is in this state, or has ended.
   *
   * @return false if neither happened in time, or it has ended in another state
   */
  public boolean await(Life wanted, long timeoutMillis) throws InterruptedException {
    long start = System.nanoTime();
    Life now = life();
    while (now != wanted && now != Life.GONE) {
      long waited = System.nanoTime() - start;
      if (waited >= timeoutMillis * 1_000_000) {
        return false;
      }
      if (waited < SPIN_NANOS) {
        Thread.onSpinWait();
      } else {
        Thread.sleep(5);
      }
      now = life();
    }
    return now == wanted;
  }

  /** When the kernel started it, in ticks since the boot; empty where there is no /proc. */
  public Optional<String> startTicks() {
    int colon = birth.lastIndexOf(':');
    return colon < 0 ? Optional.empty() : Optional.of(birth.substring(colon + 1));
  }

  private static Optional<String> birthOf(long pid) {
    Optional<String[]> stat = stat(pid);
    if (stat.isPresent()) {
      return Optional.of(Boot.ID + ":" + stat.get()[19]); // Field 22, start time in ticks.
    }
    if (Files.isDirectory(PROC.resolve("self"))) {
      return Optional.empty();
    }
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .flatMap(handle -> handle.info().startInstant())
        .map(start -> Long.toString(start.getEpochSecond()));
  }

  /**
   * How many threads the kernel counts; 0 without /proc. A listing of /proc/pid/task may end early
   * while threads exit.
   */
  private static int threadsOf(long pid) {
    return stat(pid).map(fields -> Integer.parseInt(fields[17])).orElse(0); // Field 20.
  }

  private static char stateLetter(long pid) {
    Optional<String[]> stat = stat(pid);
    if (stat.isPresent()) {
      return stat.get()[0].charAt(0);
    }
    try {
      Process ps = new ProcessBuilder("ps", "-o", "state=", "-p", Long.toString(pid)).start();
      String state = new String(ps.getInputStream().readAllBytes()).strip();
      return state.isEmpty() ? 'X' : state.charAt(0);
    } catch (IOException noPs) {
      return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent() ? 'R' : 'X';
    }
  }

  /** The fields of /proc/pid/stat from the third on: the second may hold spaces. */
  private static Optional<String[]> stat(long pid) {
    try {
      String stat = Files.readString(PROC.resolve(Long.toString(pid)).resolve("stat"));
      return Optional.of(stat.substring(stat.lastIndexOf(')') + 2).strip().split(" "));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  /** Differs after each boot of the machine. */
  private static final class Boot {
    static final String ID = read();

    private static String read() {
      try {
        return Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
      } catch (IOException e) {
        return "boot";
      }
    }
  }
}
