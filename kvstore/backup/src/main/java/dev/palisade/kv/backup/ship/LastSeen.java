package dev.palisade.kv.backup.ship;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Names;
import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Notices that the target lacks the whole archive, as an empty mount point does. The cluster then
 * begins a new one, which must not pass for the old.
 */
public final class LastSeen {
  /**
   * What a node remembers.
   *
   * @param base the newest that it has seen in the archive
   * @param missedMillis when it found that archive gone, by its wall clock; 0 if it is there
   */
  public record Note(Base base, long missedMillis) {}

  /** Keeps a note across restarts; a port. */
  public interface Memory {
    Optional<Note> load();

    void save(Note note);

    /** What an operator deletes to make the node forget. */
    String place();
  }

  private final Memory memory;
  private final Archive archive;
  private final TimeSource time;
  private final long keepMillis;
  private volatile boolean isMissed;

  LastSeen(Memory memory, Archive archive, TimeSource time, long keepMillis) {
    this.memory = memory;
    this.archive = archive;
    this.time = time;
    this.keepMillis = keepMillis;
  }

  /** Compares the note with the listed bases; returns true if the archive has just gone. */
  boolean compare(SortedSet<Base> bases) throws IOException {
    boolean wasMissed = isMissed;
    Note note = memory.load().orElse(null);
    isMissed = note != null && !mayHaveExpired(note, bases) && !hasTraceOf(note.base, bases);
    if (note != null && isMissed && note.missedMillis == 0) {
      memory.save(new Note(note.base, time.wallMillis()));
    }
    return isMissed && !wasMissed;
  }

  void saw(Base base) {
    Note note = new Note(base, 0);
    if (!isMissed && !memory.load().equals(Optional.of(note))) {
      memory.save(note);
    }
  }

  /** Any thread. */
  Optional<String> warning() {
    return isMissed
        ? Optional.of(
            "the target lacks the archive that this node has seen there, so the cluster begins a new one; if a volume is not mounted, mount it; if the old archive is gone for good, delete "
                + memory.place())
        : Optional.empty();
  }

  private boolean mayHaveExpired(Note note, SortedSet<Base> bases) {
    long since = note.missedMillis == 0 ? note.base.hlc() >>> 16 : note.missedMillis;
    return !bases.isEmpty() && time.wallMillis() - since >= keepMillis;
  }

  private boolean hasTraceOf(Base seen, SortedSet<Base> bases) throws IOException {
    if (!bases.isEmpty() && bases.first().index() <= seen.index()) {
      return true;
    }
    String later = Names.of(Names.FILES, seen.index() + 1);
    return archive.list(Names.FILES, Names.of(Names.FILES, 0), 1).stream()
        .anyMatch(item -> item.name().compareTo(later) < 0);
  }
}
