package dev.palisade.kv.server.bootstrap;

import dev.palisade.kv.backup.recovery.NewNode;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.LastMembership;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.log.LogInspection;
import dev.palisade.raft.log.LoggedMembership;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.runtime.FileDisk;
import dev.palisade.raft.runtime.ReadOnlyDisk;
import dev.palisade.raft.transport.BootstrapCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A node's data folder during its bootstrap, locked against other processes. It touches only these
 * entries:
 *
 * <pre>
 *   bootstrap/vote       the founder's vote, until the node exists
 *   bootstrap/identity   the result
 *   bootstrap/draft/     state/ and log/ while they are written
 *   state/, log/         moved into place in this order; with log/ the node exists
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class NodeFolder implements AutoCloseable {
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 8;
  private static final int MOST_FILE_BYTES = 2 << 20;

  private final Path data;
  private final DataFolder node;
  private final Path vote;
  private final Path identity;
  private final DataFolder draft;
  private final FileDisk lock;

  /** Creates the folder if it is missing. */
  public NodeFolder(Path data) throws IOException {
    this.data = data;
    node = new DataFolder(data);
    Path own = data.resolve("bootstrap");
    vote = own.resolve("vote");
    identity = own.resolve("identity");
    draft = new DataFolder(own.resolve("draft"));
    lock = FileDisk.open(own);
  }

  public boolean hasNode() {
    return node.hasNode();
  }

  /** Removes what a bootstrap has left, whether it has finished or was killed. */
  public void tidy() throws IOException {
    if (hasNode()) {
      requireOwnLog();
      DurableFiles.sync(data);
      Files.deleteIfExists(vote);
    } else if (draft.hasNode()) {
      DurableFiles.delete(node.state());
      DurableFiles.sync(data);
      Files.deleteIfExists(identity);
      DurableFiles.sync(data.resolve("bootstrap"));
    }
    LostParts.requireLog(data);
    DurableFiles.delete(draft.path());
    DurableFiles.sync(data.resolve("bootstrap"));
  }

  /** The identity of the node. A restore records none, but its log and its snapshot tell. */
  public Identity identity() throws IOException {
    return identityIn(data);
  }

  /** The same without the lock, so the node may be running. */
  static Identity identityIn(Path data) throws IOException {
    Path log = new DataFolder(data).log();
    Path identity = data.resolve("bootstrap/identity");
    LogIdentity logged = LogInspection.identityOf(new ReadOnlyDisk(log));
    byte[] bytes = read(identity);
    Identity stored = bytes == null ? null : BootstrapCodec.identityOf(bytes);
    if (stored != null
        && (logged == null || logged.equals(new LogIdentity(stored.clusterId(), stored.self())))) {
      return stored;
    }
    Optional<Membership> members = membersIn(data);
    if (logged == null || members.isEmpty()) {
      throw new BootstrapException(
          "neither %s nor %s says which member this is. %s"
              .formatted(identity, log, InitialCluster.AFTER_REFUSAL));
    }
    return new Identity(logged.clusterId(), logged.node(), members.get(), null);
  }

  /** The last configuration that the log had, or else that of the newest snapshot. */
  public Optional<Membership> members() throws IOException {
    return membersIn(data);
  }

  private static Optional<Membership> membersIn(Path data) throws IOException {
    DataFolder folder = new DataFolder(data);
    return LoggedMembership.recorded(new ReadOnlyDisk(folder.log()))
        .or(() -> LastMembership.in(folder.state()));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  /** The saved vote. One under another charter was part of another agreement. */
  PeerState.Founding vote(Charter charter, NodeId self) throws IOException {
    byte[] bytes = read(vote);
    PeerState.Founding saved = bytes == null ? null : BootstrapCodec.voteOf(bytes);
    return saved != null && saved.charter().equals(charter) && saved.node().equals(self)
        ? saved
        : new PeerState.Founding(charter, self);
  }

  void save(PeerState.Founding next) {
    try {
      write(vote, BootstrapCodec.bytesOf(next));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A place to build a state, which {@link #tidy} removes. */
  Path scratch() {
    return draft.path().resolve("built");
  }

  /** Takes a finished state from elsewhere in the data folder. */
  void draftState(Path built) throws IOException {
    DurableFiles.createFolder(draft.path());
    DurableFiles.rename(built, draft.state());
  }

  /** Makes this the folder of an empty node. */
  void install(Identity found, int foundingLevel) throws IOException {
    Path newLog = draft.log();
    try (FileDisk disk = FileDisk.open(newLog)) {
      RosterFile.prepare(disk, foundingLevel);
    }
    write(identity, BootstrapCodec.bytesOf(found));
    Files.move(newLog, node.log(), StandardCopyOption.ATOMIC_MOVE);
    tidy();
  }

  /** Makes this the folder of a node with the {@link #draftState}, which ends at this entry. */
  void install(Identity found, int foundingLevel, EntryId applied, long random) throws IOException {
    Path newLog = draft.log();
    NewNode.beginLog(
        newLog, new LogIdentity(found.clusterId(), found.self()), applied.term(), applied);
    try (FileDisk disk = FileDisk.open(newLog)) {
      // With an id for the folder, the peers can tell it from a second conversion of the same data.
      Roster own = Roster.EMPTY.with(found.self(), Roster.folderId(random), found.initial());
      RosterFile.open(disk).write(new RosterFile.Content(own, null, foundingLevel));
    }
    write(identity, BootstrapCodec.bytesOf(found));
    Files.move(draft.state(), node.state(), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(data);
    Files.move(newLog, node.log(), StandardCopyOption.ATOMIC_MOVE);
    tidy();
  }

  /** Some operators let etcd write its messages to this name. */
  private void requireOwnLog() throws IOException {
    Path log = node.log();
    if (!Files.exists(identity)
        && !node.hasState()
        && (!Files.isDirectory(log) || LogInspection.identityOf(new ReadOnlyDisk(log)) == null)) {
      throw new BootstrapException(
          "its entry 'log' is not the log of a node, and a node needs that name; move it out of the folder");
    }
  }

  private static void write(Path file, byte[] content) throws IOException {
    DurableFiles.replace(file, framed(content));
  }

  /** Null if the file is missing or damaged. */
  private static byte @Nullable [] read(Path file) throws IOException {
    if (!Files.exists(file)
        || Files.size(file) < HEADER_BYTES
        || Files.size(file) > MOST_FILE_BYTES) {
      return null;
    }
    byte[] bytes = Files.readAllBytes(file);
    byte[] content = Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length);
    return framed(content).equals(ByteBuffer.wrap(bytes)) ? content : null;
  }

  private static ByteBuffer framed(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content);
    return ByteBuffer.allocate(HEADER_BYTES + content.length)
        .putInt(VERSION)
        .putInt((int) crc.getValue())
        .put(content)
        .flip();
  }
}
