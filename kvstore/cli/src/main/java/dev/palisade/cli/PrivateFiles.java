package dev.palisade.cli;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Hides the files of this process from other users: files get mode 0600 and folders 0700,
 * regardless of the umask at the start. Sets the umask of the whole process, because RocksDB
 * creates files from C++. Child processes inherit it.
 */
final class PrivateFiles {
  /** The launcher sets this and the umask, because calling C from Java is slow for a command. */
  private static final String LAUNCHER_PROPERTY = "palisade.columns";

  private static final int OWNER_ONLY = 0077;

  private PrivateFiles() {}

  /** Sets the umask. Does nothing on systems without one. */
  static void fromNowOn() {
    if (System.getProperty(LAUNCHER_PROPERTY) != null) {
      return;
    }
    Linker linker = Linker.nativeLinker();
    linker
        .defaultLookup()
        .find("umask")
        .ifPresent(
            address ->
                set(
                    linker.downcallHandle(
                        address,
                        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT))));
  }

  private static void set(MethodHandle umask) {
    try {
      int before = (int) umask.invokeExact(OWNER_ONLY);
      // For the command of 'palisade lock'; the launcher sets the same property.
      System.setProperty("palisade.caller.umask", Integer.toOctalString(before & 0777));
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("umask failed", e);
    }
  }
}
