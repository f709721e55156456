package dev.palisade.kv.migration.log;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.log.LoggedRequest;
import dev.palisade.proto.etcd.log.V2Request;
import dev.palisade.proto.etcd.log.WalEntry;
import dev.palisade.proto.etcd.log.WalIdentity;
import dev.palisade.proto.etcd.log.WalSnapshot;
import dev.palisade.proto.etcd.log.WalState;
import dev.palisade.proto.etcd.takeover.LogEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The log of a stopped member, from its newest snapshot on. etcd only appends to its files: an
 * entry whose index occurred before replaces that entry and all after it. No entry stays in memory.
 */
public final class EtcdLog {
  /** The note that Palisade leaves in the place of a log. No real file gets this name. */
  public static final String NOTE = "7fffffffffffffff-7fffffffffffffff.wal";

  private static final Pattern FILE = Pattern.compile("[0-7][0-9a-f]{15}-[0-7][0-9a-f]{15}\\.wal");
  private static final int MOST_REWINDS = 100_000;

  @FunctionalInterface
  public interface Visitor {
    void visit(WalEntry entry) throws IOException;
  }

  private final List<Path> files;
  private final Path snapFolder;

  /** The index to which the log went back at each position; both ascend. */
  private final TreeMap<Long, Long> rewinds = new TreeMap<>();

  /** Those that have a file, by index. */
  private final TreeMap<Long, WalSnapshot> snapshots = new TreeMap<>();

  private WalIdentity identity = WalIdentity.getDefaultInstance();
  private long lastIndex;
  private long lastTerm;
  private long commitIndex;
  private boolean hasFirstEntry;

  private EtcdLog(List<Path> files, Path snapFolder) {
    this.files = files;
    this.snapFolder = snapFolder;
  }

  /** The files of a log in their order; none if the folder does not exist. */
  public static List<Path> filesIn(Path walFolder) throws IOException {
    try (Stream<Path> all = Files.list(walFolder)) {
      return all.filter(each -> FILE.matcher(each.getFileName().toString()).matches())
          .filter(each -> !each.endsWith(NOTE))
          .sorted()
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /**
   * Checks all records.
   *
   * @throws IOException if the log is unreadable or damaged; the message says where
   */
  public static EtcdLog open(Path walFolder, Path snapFolder) throws IOException {
    EtcdLog log = new EtcdLog(filesIn(walFolder), snapFolder);
    WalRecords.read(log.files, 0, log::note);
    WalSnapshot snapshot = log.snapshot();
    if (log.lastIndex <= snapshot.getIndex() || log.lastTerm < snapshot.getTerm()) {
      // A leader's snapshot has replaced all entries.
      log.lastIndex = snapshot.getIndex();
      log.lastTerm = snapshot.getTerm();
    }
    require(log.identity.getMember() != 0, "names no member");
    require(log.commitIndex <= log.lastIndex, "ends before its committed entry " + log.commitIndex);
    return log;
  }

  private void note(long position, int type, ByteString data) throws IOException {
    switch (type) {
      case WalRecords.IDENTITY -> {
        WalIdentity found = WalIdentity.parseFrom(data);
        require(identity.getMember() == 0 || identity.equals(found), "has files of two members");
        identity = found;
      }
      case WalRecords.ENTRY -> note(position, WalEntry.parseFrom(data));
      case WalRecords.STATE -> commitIndex = WalState.parseFrom(data).getCommit();
      case WalRecords.SNAPSHOT -> {
        WalSnapshot snapshot = WalSnapshot.parseFrom(data);
        if (snapshot.getIndex() > 0 && Files.exists(fileOf(snapshot))) {
          snapshots.put(snapshot.getIndex(), snapshot);
        }
      }
      default -> {}
    }
  }

  private void note(long position, WalEntry entry) throws IOException {
    require(entry.getIndex() > 0 && entry.getTerm() > 0, "has an entry without an index or a term");
    if (entry.getIndex() <= lastIndex) {
      while (!rewinds.isEmpty() && rewinds.lastEntry().getValue() >= entry.getIndex()) {
        rewinds.pollLastEntry();
      }
      rewinds.put(position, entry.getIndex());
      require(
          rewinds.size() <= MOST_REWINDS, "replaces entries more than " + MOST_REWINDS + " times");
    }
    hasFirstEntry |= entry.getIndex() == 1;
    lastIndex = entry.getIndex();
    lastTerm = entry.getTerm();
  }

  /** The snapshot from which etcd would start; its index is 0 if there is none. */
  public WalSnapshot snapshot() {
    var newest = snapshots.floorEntry(commitIndex);
    return newest == null ? WalSnapshot.getDefaultInstance() : newest.getValue();
  }

  private Path fileOf(WalSnapshot snapshot) {
    return snapFolder.resolve(
        "%016x-%016x.snap".formatted(snapshot.getTerm(), snapshot.getIndex()));
  }

  /**
   * Reads the log again to find its members.
   *
   * @throws IOException also if the member has data of the v2 API
   */
  public LogEnd end() throws IOException {
    // The first leader has term 2. After a restore, only the entries have the members' names.
    boolean isRestored = snapshot().getIndex() == lastIndex && lastTerm == 1;
    long start = isRestored && hasFirstEntry ? 0 : snapshot().getIndex();
    LoggedMembers members = new LoggedMembers();
    if (start > 0) {
      members.load(fileOf(snapshot()));
    }
    LogEnd.Builder end = LogEnd.newBuilder();
    forEachAfter(
        start,
        entry -> {
          members.apply(entry);
          if (entry.getIndex() <= commitIndex && !entry.getData().isEmpty()) {
            end.setSampleIndex(entry.getIndex()).setSampleCrc(crcOf(entry.getData()));
          }
        });
    return end.setCluster(identity.getCluster())
        .setMember(identity.getMember())
        .setIndex(lastIndex)
        .setTerm(lastTerm)
        .addAllMembers(members.all())
        .setRestored(isRestored)
        .build();
  }

  /** Visits the entries after this index. Those up to the snapshot may be gone. */
  public void forEachAfter(long index, Visitor visitor) throws IOException {
    int first = 0;
    for (int i = 0; i < files.size(); i++) {
      long firstIndex = Long.parseLong(files.get(i).getFileName().toString(), 17, 33, 16);
      first = firstIndex <= index ? i : first;
    }
    long[] visited = {index};
    WalRecords.read(
        files,
        first,
        (position, type, data) -> {
          if (type != WalRecords.ENTRY) {
            return;
          }
          WalEntry entry = WalEntry.parseFrom(data);
          var rewind = rewinds.higherEntry(position);
          long lastKept = rewind == null ? lastIndex : Math.min(lastIndex, rewind.getValue() - 1);
          if (entry.getIndex() > index && entry.getIndex() <= lastKept) {
            visited[0]++;
            require(entry.getIndex() == visited[0], "lacks entry " + visited[0]);
            visitor.visit(entry);
          }
        });
    require(
        visited[0] == lastIndex,
        "does not lead from entry " + index + " to its last, " + lastIndex);
  }

  /** The request of the v3 API in an entry; null if it holds something else. */
  public static @Nullable LoggedRequest requestOf(WalEntry entry) throws IOException {
    boolean isV3 =
        entry.getType() == 0
            && !entry.getData().isEmpty()
            && V2Request.parseFrom(entry.getData()).getMethod().isEmpty();
    return isV3 ? LoggedRequest.parseFrom(entry.getData()) : null;
  }

  public static int crcOf(ByteString data) {
    CRC32C crc = new CRC32C();
    crc.update(data.asReadOnlyByteBuffer());
    return (int) crc.getValue();
  }

  private static void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException("etcd's log is damaged: it " + otherwise);
    }
  }
}
