package dev.palisade.kv.server.backup;

import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Defects;
import dev.palisade.kv.backup.archive.Listing;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.backup.archive.Span;
import dev.palisade.kv.backup.archive.Survey;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.restore.ArchiveRestore;
import dev.palisade.kv.backup.rollback.ArchiveEnd;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.server.config.BackupSettings;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.replica.bootstrap.ArchiveCheck;
import dev.palisade.raft.replica.bootstrap.ArchiveCheck.Description;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** What earlier clusters have left in the target of the backup. */
public record FormerArchives(BackupSettings settings) {
  /** Founders may wait for days, and requests cost money. */
  private static final long DESCRIBED_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The newest last. */
  public List<String> names() throws IOException {
    try (ArchiveTarget target = open()) {
      return ClusterArchive.homesIn(target);
    }
  }

  /** The same for founders with these members. Not thread-safe. */
  public ArchiveCheck.Target seenBy(Membership founders) {
    return new ArchiveCheck.Target() {
      private final Map<String, Description> known = new HashMap<>();
      private long forgottenNanos = System.nanoTime();

      @Override
      public List<String> archives() throws IOException {
        if (System.nanoTime() - forgottenNanos > DESCRIBED_NANOS) {
          known.clear();
          forgottenNanos = System.nanoTime();
        }
        return names();
      }

      @Override
      public Description describe(String archive) {
        return known.computeIfAbsent(archive, _ -> read(archive, founders));
      }
    };
  }

  private Description read(String name, Membership founders) {
    try (ClusterArchive archive = open(name)) {
      List<Base> bases = Base.list(archive);
      if (bases.isEmpty() || !(ArchiveEnd.of(archive) instanceof ArchiveEnd end)) {
        return new Description("has no snapshot", false);
      }
      Collection<MemberAddress> members =
          SnapshotManifest.decode(bases.getLast().read(archive).description())
              .snapshot()
              .membership()
              .addresses()
              .values();
      boolean isOwn =
          members.stream()
              .anyMatch(each -> founders.addresses().values().stream().anyMatch(each::overlaps));
      long identity = Long.parseUnsignedLong(name.substring(name.lastIndexOf('-') + 1), 16);
      return new Description(
          "began %s, ends %s with entry %d%s"
              .formatted(
                  Instant.ofEpochMilli(Hlc.millis(identity)),
                  Instant.ofEpochMilli(Hlc.millis(end.hlc())),
                  end.index(),
                  isOwn
                      ? ""
                      : ", of other members: "
                          + members.stream().map(MemberAddress::peer).toList()),
          isOwn);
    } catch (IOException | NumberFormatException e) {
      return new Description("cannot be read: " + e.getMessage(), false);
    }
  }

  /** Fills an empty state with the newest moment of one. Only an operator may settle for less. */
  public StateSummary restore(String name, StateBuilder state) throws IOException {
    try (ClusterArchive archive = open(name)) {
      Defects defects = new Defects();
      Span newest = Survey.newest(archive, defects).orElse(null);
      if (newest == null || Listing.ofPieces(archive, newest.lastIndex() + 1).next() != null) {
        throw new IOException(
            "the newest moment of %s is incomplete; see 'palisade snapshot list', and restore another with 'palisade snapshot restore'"
                .formatted(name));
      }
      return ArchiveRestore.into(state, archive, RestorePoint.atIndex(newest.lastIndex()), defects);
    }
  }

  private ClusterArchive open(String name) throws IOException {
    BackupKey key =
        settings.keyFile() == null ? null : ContinuousBackup.readKey(settings.keyFile());
    return ClusterArchive.at(open(), name, key);
  }

  private ArchiveTarget open() throws IOException {
    return ArchiveTarget.open(
        settings.target(), System.getenv(), settings.isInsecure(), Jobs.withoutNode());
  }
}
