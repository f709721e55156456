package dev.palisade.kv.migration.folder;

import com.google.protobuf.ByteString;
import dev.palisade.kv.migration.log.EtcdLog;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.proto.etcd.takeover.TakeoverRecord;
import dev.palisade.proto.etcd.takeover.TakeoverRecord.Stamp;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data folder that etcd and Palisade may both have used. Nothing here writes to etcd's files.
 *
 * <pre>
 * member/           etcd's, until the node exists; then see {@link OutdatedFiles}
 * proxy             etcd ends at once if this name exists, wherever its log is
 * takeover/record   which data was taken over, and how far that has come
 * takeover/copy     the converted state, until the node exists
 * takeover/retired  etcd's files have moved, so whatever is in their place came later
 * </pre>
 *
 * @param walDir etcd's flag; null if it is not set
 */
public record EtcdFolder(Path data, @Nullable Path walDir) {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final int RECORD_VERSION = 1;
  private static final int MOST_RECORD_BYTES = 4 << 20;

  /** For a folder that is barred. */
  public static final String WAY_BACK =
      """
      To go back, first stop all members. If any has a folder 'log' in its data folder, etcd's
      data is outdated: start Palisade again, and go back with 'palisade snapshot to-etcd'.
      If none has, delete 'takeover', 'bootstrap', 'state' and then 'proxy' from each data
      folder, and start etcd.
      """;

  private static final String BAR_TEXT =
      "This is the data folder of a Palisade node. This file keeps etcd from starting here.\n"
          + WAY_BACK;

  /** Palisade's entries in the same folder. */
  public DataFolder node() {
    return new DataFolder(data);
  }

  /** Whether etcd's data is here, or a part of it. What is unreadable counts as data. */
  public boolean hasData() throws IOException {
    return hasDatabase() || (Files.isDirectory(wal()) && !EtcdLog.filesIn(wal()).isEmpty());
  }

  /** Whether Palisade has locked etcd out of this folder or its wal-dir. */
  public boolean wasReserved() {
    return isBarred() || new OutdatedFiles(this).hasTraces();
  }

  /**
   * Checks the folder before a node opens it. A node that an earlier version began beside etcd's
   * data still opens.
   *
   * @throws TakeoverException if the node would hide data of etcd
   */
  public void requireUsableByNode() throws IOException {
    if (new OutdatedFiles(this).hasTraces()
        && !hasData()
        && DurableFiles.names(node().log()).isEmpty()) {
      throw new TakeoverException(
          "a node has taken over etcd's data here, but its log is missing; mount its volume, or replace the node with one that has an empty folder");
    }
    if (Files.exists(recordFile()) && node().hasNode()) {
      requireNothingNewer();
    } else if (hasData()
        && DurableFiles.names(node().log()).isEmpty()
        && (isBarred() || DurableFiles.names(node().state()).isEmpty())) {
      throw new TakeoverException(
          "it holds data of etcd in 'member', and a node does not start empty beside that; take the data over with 'palisade etcd' and etcd's flags, or name another folder");
    }
  }

  /**
   * Keeps etcd out of a folder that has a node, moves its outdated files, and frees the space that
   * a takeover used.
   *
   * @throws TakeoverException if etcd's data here is not what the node began with
   */
  public void reserveForNode() throws IOException {
    requireNothingNewer();
    bar();
    DurableFiles.delete(copy());
    if (Files.exists(recordFile())) {
      retireFiles();
    }
  }

  /** The node needs none of these files, so it also starts beside a read-only wal-dir. */
  private void retireFiles() {
    OutdatedFiles files = new OutdatedFiles(this);
    try {
      if (Files.exists(retiredFile())) {
        files.blockMember();
      } else {
        files.move();
        DurableFiles.replace(retiredFile(), ByteBuffer.allocate(0));
      }
    } catch (IOException | TakeoverException e) {
      LOG.warn(
          "etcd's data needs attention: {}",
          "cannot put its outdated files out of reach (%s). Make no backup from %s or %s. Correct the cause; the next start tries again"
              .formatted(e, snap(), wal()));
    }
  }

  private void requireNothingNewer() throws IOException {
    if (hasDatabase()
        && (Files.exists(retiredFile()) || !isUnchangedSince(record().getDatabase()))) {
      throw new TakeoverException(
          "it holds a node, and in 'member' data of etcd that the node did not begin with: etcd has run here too, or a snapshot was restored. Each may have writes that the other lacks. To go on with Palisade's data, move 'member' out of the folder. To go on with etcd's, stop all members, and on each move 'log', 'state', 'bootstrap', 'takeover' and 'proxy' out of it");
    }
  }

  public boolean hasDatabase() {
    return Files.isDirectory(data.resolve("member")) && !Files.notExists(database());
  }

  public Path database() {
    return snap().resolve("db");
  }

  public Path snap() {
    return data.resolve("member/snap");
  }

  public Path wal() {
    return walDir == null ? data.resolve("member/wal") : walDir;
  }

  public Path own() {
    return data.resolve("takeover");
  }

  public Path copy() {
    return own().resolve("copy");
  }

  /** A running etcd locks the newest files of its log. */
  public void requireStopped() throws IOException {
    for (Path file : EtcdLog.filesIn(wal()).reversed()) {
      try (FileChannel channel = FileChannel.open(file)) {
        if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
          throw new TakeoverException(
              "etcd is running in this folder: " + file + " is locked; stop etcd first");
        }
      }
    }
  }

  public boolean isBarred() {
    return Files.exists(data.resolve("proxy"));
  }

  public void bar() throws IOException {
    if (!isBarred()) {
      DurableFiles.replace(data.resolve("proxy"), StandardCharsets.UTF_8.encode(BAR_TEXT));
    }
    DurableFiles.sync(data);
  }

  /** etcd writes to its database at every start. */
  public Stamp stamp() throws IOException {
    return Stamp.newBuilder()
        .setBytes(Files.size(database()))
        .setModifiedNanos(modifiedNanos())
        .setCrc(DurableFiles.crc32c(database()))
        .build();
  }

  /** It reads the database only if its time differs, as in a copy of the folder. */
  public boolean isUnchangedSince(Stamp stamp) throws IOException {
    return stamp.getBytes() == Files.size(database())
        && (stamp.getModifiedNanos() == modifiedNanos()
            || stamp.getCrc() == DurableFiles.crc32c(database()));
  }

  /** Empty if there is none. */
  public TakeoverRecord record() throws IOException {
    if (Files.notExists(recordFile())) {
      return TakeoverRecord.getDefaultInstance();
    }
    long bytes = Files.size(recordFile());
    if (bytes > Integer.BYTES && bytes <= MOST_RECORD_BYTES) {
      ByteBuffer all = ByteBuffer.wrap(Files.readAllBytes(recordFile()));
      int crc = all.getInt();
      ByteString content = ByteString.copyFrom(all);
      if (crc == EtcdLog.crcOf(content)
          && TakeoverRecord.parseFrom(content).getVersion() == RECORD_VERSION) {
        return TakeoverRecord.parseFrom(content);
      }
    }
    throw new TakeoverException(
        recordFile()
            + " is damaged or from a newer version; if the folder has 'log', move 'member' out of it; otherwise delete this file");
  }

  public void save(TakeoverReport report, Stamp database) throws IOException {
    Files.deleteIfExists(retiredFile());
    ByteString content =
        TakeoverRecord.newBuilder()
            .setVersion(RECORD_VERSION)
            .setReport(report)
            .setDatabase(database)
            .build()
            .toByteString();
    DurableFiles.replace(
        recordFile(),
        ByteBuffer.allocate(Integer.BYTES + content.size())
            .putInt(EtcdLog.crcOf(content))
            .put(content.toByteArray())
            .flip());
  }

  /** Removes the record, the copy, and what a killed process has left. */
  public void clear() throws IOException {
    DurableFiles.createFolder(own());
    Files.deleteIfExists(recordFile());
    DurableFiles.sync(own());
    for (String name : DurableFiles.names(own())) {
      DurableFiles.delete(own().resolve(name));
    }
  }

  private Path retiredFile() {
    return own().resolve("retired");
  }

  private Path recordFile() {
    return own().resolve("record");
  }

  private long modifiedNanos() throws IOException {
    return Files.getLastModifiedTime(database()).to(TimeUnit.NANOSECONDS);
  }
}
