package dev.palisade.cli;

import dev.palisade.cli.watchdog.Libc;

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
    if (System.getProperty(LAUNCHER_PROPERTY) != null || !Libc.has("umask")) {
      return;
    }
    int before = Libc.call("umask", OWNER_ONLY);
    // For the command of 'palisade lock'; the launcher sets the same property.
    System.setProperty("palisade.caller.umask", Integer.toOctalString(before & 0777));
  }
}
