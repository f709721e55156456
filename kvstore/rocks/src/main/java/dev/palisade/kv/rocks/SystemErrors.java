package dev.palisade.kv.rocks;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.LoggerFactory;

/**
 * Tells which error of the system a failure reports. Java and RocksDB mostly keep only its words,
 * in the language of the process, so this asks the C library for the same words. It looks at one
 * failure, not at its causes. Thread-safe.
 */
public final class SystemErrors {
  /** ENOSPC and EDQUOT, as glibc, musl and macOS word them. */
  private static final Pattern NO_SPACE =
      Pattern.compile("No space left on device|[Qq]uota exceeded");

  private SystemErrors() {}

  /** Whether the disk is full, or a quota on it is used up. */
  public static boolean isNoSpace(Throwable failure) {
    String said = String.valueOf(failure.getMessage());
    if (NO_SPACE.matcher(said).find()) {
      return true;
    }
    if (failure instanceof RocksDBException rocks
        && rocks.getStatus() instanceof Status status
        && status.getSubCode() == Status.SubCode.NoSpace) {
      return true;
    }
    return (failure instanceof IOException || failure instanceof RocksDBException)
        && Local.NO_SPACE.stream().anyMatch(said::contains);
  }

  /** Whether RocksDB has not found a file. */
  static boolean isMissingFile(Status status) {
    String said = String.valueOf(status.getState());
    return said.contains("No such file") || Local.MISSING.stream().anyMatch(said::contains);
  }

  /** The words of this process. It loads only after a failure, and so delays no start. */
  private static final class Local {
    private static final int ENOENT = 2;
    private static final int ENOSPC = 28;
    private static final int EDQUOT =
        System.getProperty("os.name", "").startsWith("Linux") ? 122 : 69;
    private static final int LONGEST_BYTES = 1 << 10;

    static final List<String> NO_SPACE = wordsOf(ENOSPC, EDQUOT);
    static final List<String> MISSING = wordsOf(ENOENT);

    private static List<String> wordsOf(Integer... errors) {
      return Stream.of(errors).flatMap(error -> strerror(error).stream()).toList();
    }

    private static Optional<String> strerror(int error) {
      try {
        Linker linker = Linker.nativeLinker();
        MethodHandle strerror =
            linker.downcallHandle(
                linker.defaultLookup().findOrThrow("strerror"),
                FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        MemorySegment text =
            ((MemorySegment) strerror.invokeExact(error)).reinterpret(LONGEST_BYTES);
        // MemorySegment.getString takes only a few charsets.
        long length = 0;
        while (text.get(ValueLayout.JAVA_BYTE, length) != 0) {
          length++;
        }
        byte[] bytes = text.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
        return Optional.of(
                new String(bytes, Charset.forName(System.getProperty("native.encoding", "UTF-8"))))
            .filter(words -> !words.isBlank());
      } catch (Throwable e) {
        LoggerFactory.getLogger("palisade.state")
            .info("recognizing the system's error {} only in English: {}", error, e.toString());
        return Optional.empty();
      }
    }
  }
}
