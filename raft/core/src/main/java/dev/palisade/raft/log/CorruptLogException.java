package dev.palisade.raft.log;

import java.io.IOException;

/**
 * The log is damaged in a part that was known to be durable, so entries that the replica
 * acknowledged may be lost. The replica must stop. If a read throws this, {@link Wal#open} can
 * repair the log with the help of the peers. If {@link Wal#open} itself throws it, nothing can
 * repair the log.
 */
public final class CorruptLogException extends IOException {
  private static final long serialVersionUID = 1L;

  private CorruptLogException(String file, long byteOffset, String found, String advice) {
    super("%s is damaged at byte %d: %s; %s".formatted(file, byteOffset, found, advice));
  }

  /** For a log that cannot be opened. */
  static CorruptLogException whenOpened(String file, long byteOffset, String found) {
    return new CorruptLogException(
        file,
        byteOffset,
        found,
        "do not cut or edit the file: move the log directory away and let this replica rejoin the"
            + " cluster empty, under a new node id");
  }

  /** For a log that is open. */
  static CorruptLogException whenRead(String file, long byteOffset, String found) {
    return new CorruptLogException(
        file,
        byteOffset,
        found,
        "start this node again: it fetches the lost entries from its peers");
  }
}
