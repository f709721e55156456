package dev.palisade.internal.processes;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Locale;

/**
 * POSIX signals, sent by {@code kill(2)} directly: a test that freezes and resumes a process many
 * times a second must not start programs for it.
 */
public enum Signal {
  TERM(15, 15),
  KILL(9, 9),
  STOP(19, 17),
  CONT(18, 19);

  private final int number;

  Signal(int onLinux, int elsewhere) {
    number = isLinux() ? onLinux : elsewhere;
  }

  /** Whether this machine runs Linux. */
  public static boolean isLinux() {
    return System.getProperty("os.name", "").toLowerCase(Locale.ROOT).contains("linux");
  }

  /**
   * Sends the signal; returns false if that fails, for example because the process no longer
   * exists.
   */
  boolean send(long pid) {
    try {
      return (int) Kill.HANDLE.invokeExact((int) pid, number) == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("could not call kill(2) for process " + pid, e);
    }
  }

  @SuppressWarnings("restricted")
  private static final class Kill {
    private static final MethodHandle HANDLE =
        Linker.nativeLinker()
            .downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("kill"),
                FunctionDescriptor.of(
                    ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
  }
}
