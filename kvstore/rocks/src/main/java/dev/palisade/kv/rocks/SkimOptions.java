package dev.palisade.kv.rocks;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.rocksdb.ReadOptions;

/**
 * Options with which an iterator leaves values in their blob files, and shows them as empty.
 * RocksJava has no setter for {@code allow_unprepared_value}, but its library has that of the C
 * API, whose struct begins with the same options. {@code BlobFilesTest} must pass with each new
 * version of it. Where the library does not export the setter, iterators read every value.
 */
final class SkimOptions {
  private static final ReadOptions PATTERN = new ReadOptions();

  static {
    SymbolLookup.loaderLookup()
        .find("rocksdb_readoptions_set_allow_unprepared_value")
        .ifPresent(SkimOptions::set);
  }

  private SkimOptions() {}

  /** The caller closes them. */
  static ReadOptions create() {
    return new ReadOptions(PATTERN);
  }

  private static void set(MemorySegment setter) {
    MethodHandle call =
        Linker.nativeLinker()
            .downcallHandle(
                setter, FunctionDescriptor.ofVoid(ValueLayout.ADDRESS, ValueLayout.JAVA_BYTE));
    try {
      call.invokeExact(MemorySegment.ofAddress(PATTERN.getNativeHandle()), (byte) 1);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot set an option of RocksDB", e);
    }
  }
}
