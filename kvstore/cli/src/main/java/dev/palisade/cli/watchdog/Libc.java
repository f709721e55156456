package dev.palisade.cli.watchdog;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * What Java cannot do with processes, through the C library of a 64-bit Linux or macOS. Strings
 * have one character for each byte.
 */
public final class Libc {
  static final boolean IS_LINUX = System.getProperty("os.name", "").equals("Linux");

  private static final long SIG_IGN = 1;
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int FIOCLEX = IS_LINUX ? 0x5451 : 0x20006601;
  private static final int POSIX_SPAWN_SETSIGDEF = 4;
  private static final int POSIX_SPAWN_SETSIGMASK = 8;

  /** More than {@code posix_spawnattr_t} and {@code sigset_t} take on any system. */
  private static final int STRUCT_BYTES = 1_024;

  /**
   * Integers and pointers travel in the same registers, so one signature serves all functions. Each
   * further one would delay the start of the command.
   */
  private static final MethodHandle FUNCTION =
      Linker.nativeLinker()
          .downcallHandle(
              FunctionDescriptor.of(
                  JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

  /** A child that has ended, and its exit code as a shell reports it. */
  record Ended(int pid, int exitCode) {}

  private Libc() {}

  /** Whether this system has the function. */
  public static boolean has(String function) {
    return Linker.nativeLinker().defaultLookup().find(function).isPresent();
  }

  /** Calls a function that returns an {@code int}. */
  public static int call(String function, long... arguments) {
    return (int) callForLong(function, arguments);
  }

  private static long callForLong(String function, long... arguments) {
    MemorySegment address = Linker.nativeLinker().defaultLookup().findOrThrow(function);
    long[] six = Arrays.copyOf(arguments, 6);
    try {
      return (long) FUNCTION.invokeExact(address, six[0], six[1], six[2], six[3], six[4], six[5]);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException(function + " failed", e);
    }
  }

  /** Makes this process the parent of its orphaned descendants; false if the system cannot. */
  static boolean adoptOrphans() {
    return IS_LINUX && call("prctl", PR_SET_CHILD_SUBREAPER, 1) == 0;
  }

  /** Ignores a signal; returns the handler that it had. */
  static long ignore(int signal) {
    return callForLong("signal", signal, SIG_IGN);
  }

  static boolean isIgnoring(long handler) {
    return handler == SIG_IGN;
  }

  /** Children inherit standard input, output and error, these descriptors, and no others. */
  static void passOnOnly(Set<Integer> descriptors) {
    String[] open = new File(IS_LINUX ? "/proc/self/fd" : "/dev/fd").list();
    for (String name : Objects.requireNonNullElse(open, new String[0])) {
      int descriptor = Integer.parseInt(name);
      if (descriptor > 2 && !descriptors.contains(descriptor)) {
        call("ioctl", descriptor, FIOCLEX);
      }
    }
  }

  /**
   * Starts a program from the PATH; returns its process id, or the negative error number.
   *
   * @param defaults the signals that get their default action; bit 0 is signal 1
   * @param blocked the signals that it starts with blocked
   */
  static int spawn(List<String> words, List<String> environment, long defaults, long blocked) {
    try (Arena arena = Arena.ofConfined()) {
      long attributes = arena.allocate(STRUCT_BYTES, Long.BYTES).address();
      call("posix_spawnattr_init", attributes);
      call("posix_spawnattr_setsigdefault", attributes, signalSet(arena, defaults));
      call("posix_spawnattr_setsigmask", attributes, signalSet(arena, blocked));
      call("posix_spawnattr_setflags", attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
      MemorySegment pid = arena.allocate(JAVA_INT);
      int error =
          call(
              "posix_spawnp",
              pid.address(),
              string(arena, words.getFirst()),
              0,
              attributes,
              strings(arena, words),
              strings(arena, environment));
      call("posix_spawnattr_destroy", attributes);
      return error == 0 ? pid.get(JAVA_INT, 0) : -error;
    }
  }

  /** Waits for the end of this child, or of any for -1. The id is negative if there is none. */
  static Ended waitFor(int child) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment result = arena.allocate(JAVA_INT);
      int pid = call("waitpid", child, result.address(), 0);
      int status = result.get(JAVA_INT, 0);
      int signal = status & 0x7f;
      return new Ended(pid, signal == 0 ? (status >> 8) & 0xff : 128 + signal);
    }
  }

  static boolean changeFolder(String folder) {
    try (Arena arena = Arena.ofConfined()) {
      return call("chdir", string(arena, folder)) == 0;
    }
  }

  static String describe(int error) {
    return MemorySegment.ofAddress(callForLong("strerror", error))
        .reinterpret(Integer.MAX_VALUE)
        .getString(0);
  }

  private static long signalSet(Arena arena, long signals) {
    MemorySegment set = arena.allocate(STRUCT_BYTES, Long.BYTES);
    set.set(JAVA_LONG, 0, signals);
    return set.address();
  }

  private static long string(Arena arena, String text) {
    return arena.allocateFrom(text, ISO_8859_1).address();
  }

  private static long strings(Arena arena, List<String> texts) {
    MemorySegment pointers = arena.allocate(JAVA_LONG, texts.size() + 1L);
    for (int i = 0; i < texts.size(); i++) {
      pointers.setAtIndex(JAVA_LONG, i, string(arena, texts.get(i)));
    }
    return pointers.address();
  }
}
