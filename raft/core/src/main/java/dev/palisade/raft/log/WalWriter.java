package dev.palisade.raft.log;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.HardState;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.log.format.LossRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The writing part of a {@link Wal}, with the same contracts and invariants. It writes staged
 * records to the segments, truncates and empties them, and maintains the record files next to them.
 * One thread at a time writes; after the first failure it never writes again.
 */
final class WalWriter {
  private final Disk disk;
  private final Segments segments;
  private final LogMemory memory;

  // Guards the writer; held during writes and syncs.
  private final Object writing = new Object();
  private final SegmentWriter writer;

  private final MembersFile members;
  private final FlagFiles flagFiles;
  private volatile Set<LogFlag> flags;

  /** What its file says; null without a whole file. */
  private volatile @Nullable EntryId committed;

  private volatile @Nullable IOException failure;
  private volatile boolean closed;

  /** The last entry of a snapshot that is being installed. */
  private volatile @Nullable EntryId installing;

  WalWriter(Disk disk, WalOptions options, Recovery.Recovered recovered, LogMemory memory)
      throws IOException {
    this.disk = disk;
    this.memory = memory;
    segments = recovered.segments();
    writer = new SegmentWriter(disk, options, segments, recovered.end(), recovered.written());
    installing = EntryIdFile.INSTALLING.read(disk);
    members = MembersFile.open(disk);
    flagFiles = new FlagFiles(disk);
    flags = flagFiles.written();
    committed = EntryIdFile.COMMITTED.read(disk);
    Recovery.Loss loss = recovered.loss();
    if (loss != null) {
      writer.appendLost(loss.lost());
      writer.sync();
      writer.appendMark();
      writer.write();
    } else if (recovered.lostUpTo().equals(EntryId.ZERO)) {
      noteMembers(Long.MAX_VALUE);
    }
  }

  @Nullable EntryId installing() {
    return installing;
  }

  /** The newest configuration on record. */
  @Nullable MembershipEntry lastMembership() {
    return members.latest();
  }

  Set<LogFlag> flags() {
    return flags;
  }

  void stageFlags(Set<LogFlag> now) {
    flags = now;
  }

  @Nullable EntryId committed() {
    return committed;
  }

  void noteCommitted(EntryId entry) {
    synchronized (writing) {
      checkUsable();
      try {
        if (committed == null) {
          EntryIdFile.COMMITTED.write(disk, entry);
        } else {
          EntryIdFile.COMMITTED.overwrite(disk, entry);
        }
        committed = entry;
      } catch (IOException e) {
        throw fail(e);
      }
    }
  }

  long flush(LongConsumer appended) {
    synchronized (writing) {
      checkUsable();
      List<LogMemory.Staged> taken = memory.takeWaiting();
      if (taken.isEmpty()) {
        return 0;
      }
      boolean written = false;
      try {
        flagFiles.write(flags);
        List<long[]> places = write(taken);
        long lastIndex = lastIndexOf(taken);
        appended.accept(lastIndex);
        writer.sync();
        noteMembers(lastIndex);
        memory.confirm(taken, places);
        if (memory.nothingWaits()) {
          // Confirms the batch on disk, so that later damage to it is recognized as damage. This
          // costs no sync of its own: the next one includes it.
          writer.appendMark();
          writer.write();
        }
        written = true;
      } catch (IOException e) {
        throw fail(e);
      } finally {
        // After any failure of a flush, a later one must not confirm what this one did not write.
        failure = written || failure != null ? failure : new IOException("a flush ended early");
      }
      return taken.getLast().sequence();
    }
  }

  /**
   * Records the newest configuration up to this entry before confirming any of these entries. While
   * acknowledged entries are missing, the configuration that they may have had stays on record.
   */
  private void noteMembers(long lastIndex) throws IOException {
    if (lastIndex < 0) {
      return;
    }
    MembershipEntry newest = memory.newestMembership(lastIndex);
    MembershipEntry known = members.latest();
    boolean isBack =
        memory.lostUpTo() == null
            || known == null
            || (newest != null && newest.index() > known.index());
    if (isBack) {
      members.note(newest, memory.base().index());
    }
  }

  /** The index of the last of these entries; -1 if there are none. */
  private static long lastIndexOf(List<LogMemory.Staged> taken) {
    long last = -1;
    for (LogMemory.Staged each : taken) {
      last = each.entries().ids().isEmpty() ? last : each.entries().ids().toExclusive() - 1;
    }
    return last;
  }

  /** Writes without a sync; returns the positions of the entries of each. */
  private List<long[]> write(List<LogMemory.Staged> taken) throws IOException {
    List<long[]> places = new ArrayList<>(taken.size());
    writer.appendMark();
    // Keeps W1.
    for (LogMemory.Staged each : taken) {
      HardState hardState = each.hardState();
      if (hardState != null) {
        writer.appendHardState(hardState);
      }
      EntryId cutAfter = each.cutAfter();
      if (cutAfter != null) {
        writer.appendCut(cutAfter);
      }
      places.add(writer.appendEntries(each.entries()));
    }
    writer.write();
    Invariant.check(
        places.size() == taken.size(),
        "each staged write has its places: %d of %d",
        places.size(),
        taken.size());
    return places;
  }

  void truncatePrefix(long beforeIndex) {
    synchronized (writing) {
      checkUsable();
      List<Segment> all = segments.list();
      long limit = Math.min(beforeIndex, memory.lowestWaitingIndex());
      int keepFrom = all.size() - 1;
      while (keepFrom > 0 && baseOf(all.subList(keepFrom, all.size())) >= limit) {
        keepFrom--;
      }
      if (keepFrom == 0) {
        return;
      }
      memory.dropThrough(baseOf(all.subList(keepFrom, all.size())));
      try {
        for (Segment segment : all.subList(0, keepFrom)) {
          segments.removeOldest();
          disk.delete(segment.name());
          // Keeps W8: delete them one by one, or a crash could restore an older segment without its
          // successor.
          disk.syncDirectory();
        }
      } catch (IOException e) {
        throw fail(e);
      }
    }
  }

  /** The index of the base after a replay of only these segments, the newest of the log. */
  private static long baseOf(List<Segment> newest) {
    long base = newest.getFirst().header().state().last().index();
    for (Segment segment : newest) {
      base = Math.min(base, segment.lowestIndex() - 1);
    }
    return base;
  }

  long reset(EntryId base) {
    synchronized (writing) {
      long flushed = flush(_ -> {});
      HardState raised = memory.reset(base);
      try {
        if (raised != null) {
          writer.appendHardState(raised);
        }
        writer.appendReset(base);
        writer.sync();
        writer.appendMark();
        writer.write();
      } catch (IOException e) {
        throw fail(e);
      }
      endInstall();
      return flushed;
    }
  }

  void giveUp(EntryId after) {
    synchronized (writing) {
      flush(_ -> {});
      LossRecord lost = memory.giveUp(after);
      HardState raised = memory.raisedTo(after.term());
      try {
        if (raised != null) {
          writer.appendHardState(raised);
        }
        writer.appendLost(lost);
        writer.sync();
        writer.appendMark();
        writer.write();
      } catch (IOException e) {
        throw fail(e);
      }
    }
  }

  void beginInstall(EntryId lastIncluded) {
    synchronized (writing) {
      checkUsable();
      try {
        EntryIdFile.INSTALLING.write(disk, lastIncluded);
        installing = lastIncluded;
      } catch (IOException e) {
        throw fail(e);
      }
    }
  }

  void endInstall() {
    synchronized (writing) {
      checkUsable();
      if (installing == null) {
        return;
      }
      try {
        EntryIdFile.INSTALLING.remove(disk);
        installing = null;
      } catch (IOException e) {
        throw fail(e);
      }
    }
  }

  void close() {
    synchronized (writing) {
      if (closed) {
        return;
      }
      try {
        if (failure == null) {
          flush(_ -> {});
          writer.appendMark();
          writer.sync();
        }
      } catch (IOException e) {
        throw fail(e);
      } finally {
        closed = true;
        closeFiles();
      }
    }
  }

  private void closeFiles() {
    try {
      segments.removeAll();
    } catch (IOException e) {
      throw fail(e);
    }
  }

  private LogFailedException fail(IOException cause) {
    failure = cause;
    return new LogFailedException("the log can no longer be trusted: " + cause.getMessage(), cause);
  }

  /**
   * @throws LogFailedException if a write has failed before
   */
  void checkUsable() {
    IOException earlier = failure;
    if (earlier != null) {
      throw new LogFailedException(
          "the log failed before: " + earlier.getMessage() + "; stop this process", earlier);
    }
    if (closed) {
      throw new IllegalStateException("the log is closed");
    }
  }
}
