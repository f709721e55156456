package dev.palisade.harness.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;

/**
 * Fails the n-th write, sync, rename or creation of a file in one folder, within a process that was
 * started with the {@link #environment}. Up to {@value #FOLDERS} folders fail independently. One
 * thread at a time for each.
 */
public final class FailingCalls {
  public static final int FOLDERS = 31;

  /** What a call fails with. */
  public enum Errno {
    EIO(5),
    ENOSPC(28);

    private final int number;

    Errno(int number) {
      this.number = number;
    }
  }

  /** The threads whose calls are counted separately. The order matches the library's. */
  public enum Caller {
    OTHERS,
    FLUSHES,
    MERGES,
    ZERO_WRITER
  }

  // The mode and the layout of disk_plans.c.
  private static final int PLANNED = 100;
  private static final int PLAN_BYTES = 128;
  private static final int CALLER = 16;
  private static final int CALL = 20;
  private static final int ERROR = 24;
  private static final int FOR_GOOD = 28;
  private static final int FAILED = 32;

  private final Path folder;
  private final ByteBuffer plan;

  /**
   * @param number of the folder, from 1
   */
  public FailingCalls(int number) throws IOException {
    folder = variable("PALISADE_DISK_BELOW").resolve(Integer.toString(number));
    try (FileChannel control =
        FileChannel.open(
            variable("PALISADE_DISK_CONTROL"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      plan =
          control
              .map(FileChannel.MapMode.READ_WRITE, (long) number * PLAN_BYTES, PLAN_BYTES)
              .order(ByteOrder.nativeOrder());
    }
  }

  private static Path variable(String name) {
    return Path.of(Objects.requireNonNull(System.getenv(name), name + " is not set"));
  }

  /**
   * The variables for a process whose folders lie in this empty directory.
   *
   * @throws ClusterException if {@link Preload#DISK} is not available
   */
  public static Map<String, String> environment(Path directory) throws IOException {
    ByteBuffer page = ByteBuffer.allocate((FOLDERS + 1) * PLAN_BYTES);
    page.order(ByteOrder.nativeOrder()).putInt(PLANNED);
    Path control = Files.write(directory.resolve("control"), page.array());
    return Map.of(
        "LD_PRELOAD", Libraries.compiled(Preload.DISK).toString(),
        "PALISADE_DISK_CONTROL", control.toString(),
        "PALISADE_DISK_BELOW", directory.toRealPath().toString());
  }

  /** It may not exist. */
  public Path folder() {
    return folder;
  }

  /**
   * Counts the calls from 1 again, and fails one. Nothing may use the folder meanwhile.
   *
   * @param call its number among those of the caller; 0 for none
   * @param isForGood whether all later calls fail too, until {@link #heal}
   */
  public void fail(Caller caller, int call, Errno error, boolean isForGood) {
    plan.put(0, new byte[PLAN_BYTES]);
    plan.putInt(CALLER, caller.ordinal()).putInt(ERROR, error.number);
    plan.putInt(FOR_GOOD, isForGood ? 1 : 0).putInt(CALL, call);
  }

  public void heal() {
    plan.putInt(CALL, 0).putInt(FOR_GOOD, 0);
  }

  public int callsOf(Caller caller) {
    return plan.getInt(caller.ordinal() * Integer.BYTES);
  }

  /** The first call that has failed, such as {@code sync /log}; empty if none has. */
  public String failed() {
    byte[] text = new byte[PLAN_BYTES - FAILED];
    plan.get(FAILED, text);
    return new String(text, StandardCharsets.US_ASCII).trim();
  }
}
