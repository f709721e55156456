package dev.palisade.raft.log;

import dev.palisade.raft.LogFlag;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The {@link LogFlag}s of a log: an empty file beside the segments for each. Not thread-safe. */
final class FlagFiles {
  private final Disk disk;
  private final EnumSet<LogFlag> written = EnumSet.noneOf(LogFlag.class);

  FlagFiles(Disk disk) throws IOException {
    this.disk = disk;
    List<String> names = disk.list();
    EnumSet.allOf(LogFlag.class).stream()
        .filter(flag -> names.contains(flag.name()))
        .forEach(written::add);
    if (!written.isEmpty()) {
      disk.syncDirectory(); // The last process may have ended before it did that.
    }
  }

  Set<LogFlag> written() {
    return EnumSet.copyOf(written);
  }

  /** Durable when this returns. */
  void write(Set<LogFlag> flags) throws IOException {
    if (flags.equals(written)) {
      return;
    }
    for (LogFlag flag : LogFlag.values()) {
      if (flags.contains(flag) && written.add(flag)) {
        disk.create(flag.name(), 0).close();
      } else if (!flags.contains(flag) && written.remove(flag)) {
        disk.delete(flag.name());
      }
    }
    disk.syncDirectory();
  }
}
