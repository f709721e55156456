package dev.palisade.raft.log;

import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Membership;
import dev.palisade.raft.MembershipEntry;
import dev.palisade.raft.log.format.BadRecordException;
import dev.palisade.raft.log.format.MembershipCodec;
import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the latest configuration of a log that is not in use, damaged or not. It looks at the
 * entries, and at the separate record if damage took the entry. Never writes.
 */
public final class LoggedMembership {
  /** By the index of their entries. */
  private final TreeMap<Long, Membership> found = new TreeMap<>();

  /** A snapshot covers the log up to here and contains the configuration. */
  private long base;

  private LoggedMembership() {}

  /**
   * Reads all segments.
   *
   * @return empty if the log has none; then the configuration of its base is in force
   * @throws IOException if a file cannot be read at all
   */
  public static Optional<Membership> latest(Disk disk) throws IOException {
    LoggedMembership memberships = new LoggedMembership();
    LogInspection.run(disk, item -> memberships.take(item.content()));
    MembershipEntry recorded = MembersFile.open(disk).latest();
    if (recorded != null && recorded.index() > memberships.base) {
      memberships.found.putIfAbsent(recorded.index(), recorded.membership());
    }
    return Optional.ofNullable(memberships.found.lastEntry()).map(last -> last.getValue());
  }

  /** Reads only the separate record, which a snapshot of another node may have outdated. */
  public static Optional<Membership> recorded(Disk disk) throws IOException {
    return Optional.ofNullable(MembersFile.open(disk).latest()).map(MembershipEntry::membership);
  }

  private void take(LogInspection.Content content) {
    switch (content) {
      case LogInspection.Content.Stored(var entry) -> take(entry);
      case LogInspection.Content.TruncatedAfter(var last) -> dropAfter(last.index());
      case LogInspection.Content.ResetTo(var last) -> {
        found.clear();
        base = last.index();
      }
      case LogInspection.Content.Loss(var after, var _) -> dropAfter(after.index());
      case LogInspection.Content.Voted _, LogInspection.Content.Marked _ -> {}
    }
  }

  private void take(Entry entry) {
    dropAfter(entry.id().index() - 1);
    if (entry.kind() == EntryKind.MEMBERSHIP) {
      try {
        found.put(entry.id().index(), MembershipCodec.decode(entry.payload()));
      } catch (BadRecordException e) {
        return; // A later version of the program wrote it: its checksum is right.
      }
    }
  }

  private void dropAfter(long index) {
    found.tailMap(index, false).clear();
  }
}
