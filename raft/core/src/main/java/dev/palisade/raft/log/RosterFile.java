package dev.palisade.raft.log;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.log.format.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code ROSTER} next to the segments. It has its content twice, at byte 0 and at byte
 * 4,096. Each change overwrites one copy after the other, so it needs no space, and a crash or
 * damage leaves one intact. The first intact copy counts:
 *
 * <pre>
 *  0  8  magic number
 *  8  4  format version
 * 12  4  CRC32C of the rest of the copy
 * 16  4  the node that said that this node's id has run on another folder; 0 if none did
 * 20  4  number of records
 * 24     the records: 4 bytes node, 8 bytes folder; then zeros
 * 4095 1 the feature level that all founders support; 0 if unknown
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class RosterFile {
  static final String NAME = "ROSTER";

  private static final long MAGIC = 0x50414c49524f5354L; // "PALIROST"; on disk, never renumber.
  private static final int VERSION = 1;
  private static final int CRC_AT = 12;
  private static final int CONTENT_AT = 16;
  private static final int COPY_BYTES = 4096;
  private static final int LEVEL_AT = COPY_BYTES - 1;

  /**
   * What the file says.
   *
   * @param refusedBy the node that knows another folder of this node; null if none does
   * @param foundingLevel the feature level that all founders have said they support; 0 if this node
   *     has not heard of it
   */
  public record Content(Roster roster, @Nullable NodeId refusedBy, int foundingLevel) {
    static final Content NOTHING = new Content(Roster.EMPTY, null, 0);
  }

  private final Disk disk;
  private Content content;

  private RosterFile(Disk disk, Content content) {
    this.disk = disk;
    this.content = content;
  }

  /**
   * Opens the file, or creates it. Afterwards both copies are intact and durable. Call it after
   * {@link Wal#open}: a roster without a log means that the log is lost.
   */
  public static RosterFile open(Disk disk) throws IOException {
    Content first = read(disk, 0);
    Content found = first != null ? first : read(disk);
    if (!isWhole(disk)) {
      if (disk.list().contains(NAME)) {
        disk.delete(NAME);
        disk.syncDirectory();
      }
      disk.create(NAME, 2 * COPY_BYTES).close();
      disk.syncDirectory();
    }
    // The copy that was read comes last: until then it may be the only one. After a failed sync it
    // may exist only in the kernel's memory, so it is written too.
    int source = first != null ? 0 : COPY_BYTES;
    write(disk, found, COPY_BYTES - source);
    write(disk, found, source);
    return new RosterFile(disk, found);
  }

  /**
   * Marks a folder as that of a log that is yet to begin, so that {@link #isLogLost} can tell it
   * from an emptied one.
   */
  public static void prepare(Disk disk, int foundingLevel) throws IOException {
    open(disk).write(new Content(Roster.EMPTY, null, foundingLevel));
  }

  /** Whether a node has opened this folder, or a bootstrap has made it. A restore makes none. */
  public static boolean exists(Disk disk) throws IOException {
    return disk.list().contains(NAME);
  }

  /** Whether a folder has no segment, and is not as {@link #prepare} left it. Writes nothing. */
  public static boolean isLogLost(Disk disk) throws IOException {
    return disk.list().stream().noneMatch(name -> Segment.numberOf(name) > 0)
        && !(read(disk, 0) instanceof Content(var roster, var refusedBy, _)
            && roster.equals(Roster.EMPTY)
            && refusedBy == null);
  }

  /** What is durable. */
  public Content content() {
    return content;
  }

  /**
   * Replaces the content; durable when this returns.
   *
   * @throws LogFailedException if the disk failed: the process must stop
   */
  public void write(Content next) {
    if (next.equals(content)) {
      return;
    }
    try {
      write(disk, next, 0);
      write(disk, next, COPY_BYTES);
    } catch (IOException e) {
      throw new LogFailedException("cannot write " + NAME + ": " + e.getMessage(), e);
    }
    content = next;
  }

  /** The content; nothing if the file is missing or has no intact copy. Writes nothing. */
  static Content read(Disk disk) throws IOException {
    Content found = read(disk, 0);
    found = found != null ? found : read(disk, COPY_BYTES);
    return found != null ? found : Content.NOTHING;
  }

  private static boolean isWhole(Disk disk) throws IOException {
    if (!disk.list().contains(NAME)) {
      return false;
    }
    try (DiskFile file = disk.open(NAME)) {
      return file.size() >= 2 * COPY_BYTES;
    }
  }

  private static void write(Disk disk, Content content, int at) throws IOException {
    NodeId refusedBy = content.refusedBy();
    ByteBuffer bytes = ByteBuffer.allocate(COPY_BYTES);
    bytes.putLong(MAGIC).putInt(VERSION).putInt(0);
    bytes.putInt(refusedBy == null ? 0 : refusedBy.value());
    bytes.putInt(content.roster().folders().size());
    content
        .roster()
        .folders()
        .forEach((node, folder) -> bytes.putInt(node.value()).putLong(folder));
    bytes.put(LEVEL_AT, (byte) content.foundingLevel());
    try (DiskFile file = disk.open(NAME)) {
      file.write(bytes.putInt(CRC_AT, RecordFormat.crc(bytes, CONTENT_AT, COPY_BYTES)).clear(), at);
      file.sync();
    }
  }

  /** Null if this copy is not intact. */
  private static @Nullable Content read(Disk disk, int at) throws IOException {
    if (!disk.list().contains(NAME)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.allocate(COPY_BYTES);
    try (DiskFile file = disk.open(NAME)) {
      file.read(bytes, at);
    }
    boolean isIntact =
        !bytes.hasRemaining()
            && bytes.getLong(0) == MAGIC
            && bytes.getInt(8) == VERSION
            && bytes.getInt(CRC_AT) == RecordFormat.crc(bytes, CONTENT_AT, COPY_BYTES);
    return isIntact ? decode(bytes.position(CONTENT_AT)) : null;
  }

  private static @Nullable Content decode(ByteBuffer bytes) {
    int refusedBy = bytes.getInt();
    int count = bytes.getInt();
    int level = bytes.get(LEVEL_AT);
    if (level < 0 || refusedBy < 0 || count < 0 || count > Roster.MOST_NODES) {
      return null;
    }
    TreeMap<NodeId, Long> folders = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      int node = bytes.getInt();
      if (node < 1) {
        return null;
      }
      folders.put(new NodeId(node), bytes.getLong());
    }
    return new Content(new Roster(folders), refusedBy == 0 ? null : new NodeId(refusedBy), level);
  }
}
