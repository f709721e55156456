package dev.palisade.sim.world;

import dev.palisade.raft.log.Disk;
import dev.palisade.raft.log.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory that can lose power, fail, fill up and decay. It remembers which writes and
 * names no sync has confirmed; {@link #losePower} keeps a random part of them, down to single
 * sectors. It outlives the processes that use it. Not thread-safe.
 */
public final class SimDisk implements Disk {
  private static final int SECTOR_BYTES = 512;

  /** The machine lost power: every process on it ends at once. */
  static final class PowerLost extends Error {
    private static final long serialVersionUID = 1L;

    PowerLost() {
      super("the power is lost", null, false, false);
    }
  }

  /** The content of a file as programs see it, and as it is on the device. */
  private static final class Inode {
    byte[] visible;
    byte[] durable;
    final List<Write> unsynced = new ArrayList<>();

    /**
     * Where the synced writes end, and where they ended one sync earlier. The log's marks confirm
     * everything before the latter.
     */
    int syncedEnd;

    int confirmedEnd;

    /** Whether the file was opened again, and not synced since. */
    boolean opened;

    Inode(int bytes) {
      visible = new byte[bytes];
      durable = new byte[bytes];
    }
  }

  private record Write(int offset, byte[] bytes) {}

  private record NameChange(String name, @Nullable Inode inode) {}

  private final TreeMap<String, Inode> names = new TreeMap<>();
  private final TreeMap<String, Inode> durableNames = new TreeMap<>();
  private final List<NameChange> nameChanges = new ArrayList<>();
  private long capacityBytes = Long.MAX_VALUE;
  private int operationsToPowerLoss;
  private boolean nextSyncFails;
  private boolean rotten;

  /** Makes the power fail in the operation with this number, counted from now; 1 is the next. */
  void losePowerIn(int operations) {
    operationsToPowerLoss = operations;
  }

  /**
   * Makes the next sync fail and drop its writes as Linux does: they stay visible and count as
   * synced, but are not on the device.
   */
  void failNextSync() {
    nextSyncFails = true;
  }

  /**
   * Limits the free space; files that need more cannot be created. A negative number removes the
   * limit.
   */
  void limitFreeBytes(long bytes) {
    capacityBytes = bytes < 0 ? Long.MAX_VALUE : usedBytes() + bytes;
  }

  /** Ends planned failures and makes room; damage stays. */
  void heal() {
    operationsToPowerLoss = 0;
    nextSyncFails = false;
    capacityBytes = Long.MAX_VALUE;
  }

  /** The flipped bits were found and repaired. */
  void repaired() {
    rotten = false;
  }

  /** Whether a bit has flipped and was not repaired yet. */
  boolean hasFlippedBit() {
    return rotten;
  }

  /**
   * Flips a bit in a part that a later sync has confirmed as durable; returns its place, or null if
   * there is no such part.
   */
  @Nullable String rot(Rng rng) {
    List<String> candidates = new ArrayList<>();
    durableNames.forEach(
        (name, inode) -> {
          if (inode.confirmedEnd > 0 && names.containsKey(name)) {
            candidates.add(name);
          }
        });
    if (candidates.isEmpty()) {
      return null;
    }
    String name = rng.pick(candidates);
    Inode inode = inodeOf(name);
    int offset = rng.below(inode.confirmedEnd);
    byte bit = (byte) (1 << rng.below(8));
    inode.visible[offset] ^= bit;
    inode.durable[offset] ^= bit;
    rotten = true;
    return name + ":" + offset;
  }

  /** Deletes everything, like a new disk. */
  void wipe() {
    names.clear();
    durableNames.clear();
    nameChanges.clear();
  }

  /** Replaces all files by copies of those that programs see on the other disk now; all durable. */
  void copyFrom(SimDisk other) {
    wipe();
    other.names.forEach(
        (name, inode) -> {
          Inode copy = new Inode(0);
          copy.visible = inode.visible.clone();
          copy.durable = inode.visible.clone();
          copy.syncedEnd = inode.syncedEnd;
          copy.confirmedEnd = inode.confirmedEnd;
          names.put(name, copy);
        });
    durableNames.putAll(names);
    rotten = other.rotten;
  }

  /** Makes the writes to this file durable, as the kernel does by itself after a while. */
  void writeBack(String name) {
    if (names.get(name) instanceof Inode inode) {
      inode.unsynced.forEach(write -> copy(write, inode.durable, 0, write.bytes.length));
      inode.unsynced.clear();
    }
  }

  /** The power failed: a random part of the unconfirmed writes survives, some of them torn. */
  void losePower(Rng rng) {
    operationsToPowerLoss = 0;
    nextSyncFails = false;
    for (NameChange change : nameChanges) {
      Inode inode = change.inode;
      if (inode != null) {
        settle(inode, rng);
      }
      if (rng.chance(0.5)) {
        apply(change, durableNames);
      }
    }
    nameChanges.clear();
    durableNames.values().forEach(inode -> settle(inode, rng));
    names.clear();
    names.putAll(durableNames);
  }

  private static void settle(Inode inode, Rng rng) {
    for (Write write : inode.unsynced) {
      survive(write, inode.durable, rng);
    }
    inode.unsynced.clear();
    inode.visible = inode.durable.clone();
  }

  /** Tears the write: keeps all of it, nothing, its beginning, its end, or any of its sectors. */
  private static void survive(Write write, byte[] target, Rng rng) {
    int bytes = write.bytes.length;
    switch (rng.below(5)) {
      case 0 -> {}
      case 1 -> copy(write, target, 0, bytes);
      case 2 -> copy(write, target, 0, rng.below(bytes + 1));
      case 3 -> copy(write, target, rng.below(bytes + 1), bytes);
      default -> {
        for (int from = 0; from < bytes; ) {
          int inSector = SECTOR_BYTES - (write.offset + from) % SECTOR_BYTES;
          int to = Math.min(bytes, from + inSector);
          if (rng.chance(0.5)) {
            copy(write, target, from, to);
          }
          from = to;
        }
      }
    }
  }

  private static void copy(Write write, byte[] target, int from, int toExclusive) {
    System.arraycopy(write.bytes, from, target, write.offset + from, toExclusive - from);
  }

  @Override
  public List<String> list() {
    return List.copyOf(names.keySet());
  }

  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    if (names.containsKey(name)) {
      throw new FileAlreadyExistsException(name);
    }
    if (usedBytes() + bytes > capacityBytes) {
      throw new IOException("No space left on device");
    }
    boolean losesPower = losesPower();
    // An interrupted creation leaves a file of any length.
    Inode inode = new Inode((int) (losesPower ? bytes / 3 : bytes));
    changeName(new NameChange(name, inode));
    endIf(losesPower);
    return new File(name, inode);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    Inode inode = names.get(name);
    if (inode == null) {
      throw new NoSuchFileException(name);
    }
    inode.opened = true;
    return new File(name, inode);
  }

  @Override
  public void delete(String name) throws IOException {
    if (!names.containsKey(name)) {
      throw new NoSuchFileException(name);
    }
    boolean losesPower = losesPower();
    changeName(new NameChange(name, null));
    endIf(losesPower);
  }

  @Override
  public void syncDirectory() throws IOException {
    endIf(losesPower());
    failIfAsked();
    nameChanges.forEach(change -> apply(change, durableNames));
    nameChanges.clear();
  }

  private void changeName(NameChange change) {
    apply(change, names);
    nameChanges.add(change);
  }

  private static void apply(NameChange change, TreeMap<String, Inode> names) {
    Inode inode = change.inode;
    if (inode == null) {
      names.remove(change.name);
    } else {
      names.put(change.name, inode);
    }
  }

  private long usedBytes() {
    long used = 0;
    for (Inode inode : names.values()) {
      used += inode.visible.length;
    }
    return used;
  }

  private Inode inodeOf(String name) {
    Inode inode = names.get(name);
    if (inode == null) {
      throw new IllegalArgumentException("no file " + name + " among " + names.keySet());
    }
    return inode;
  }

  private boolean losesPower() {
    return operationsToPowerLoss > 0 && --operationsToPowerLoss == 0;
  }

  /** The power fails when the operation has reached the device but is not complete. */
  private static void endIf(boolean losesPower) {
    if (losesPower) {
      throw new PowerLost();
    }
  }

  private void failIfAsked() throws IOException {
    if (nextSyncFails) {
      nextSyncFails = false;
      throw new IOException("Input/output error");
    }
  }

  private final class File implements DiskFile {
    private final String name;
    private final Inode inode;
    private boolean closed;

    File(String name, Inode inode) {
      this.name = name;
      this.inode = inode;
    }

    @Override
    public long size() {
      return inode.visible.length;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      checkOpen();
      int available = (int) Math.max(0, inode.visible.length - position);
      int length = Math.min(target.remaining(), available);
      target.put(inode.visible, length == 0 ? 0 : (int) position, length);
      return length;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      checkOpen();
      byte[] bytes = new byte[source.remaining()];
      source.get(bytes);
      if (position + bytes.length > inode.visible.length) {
        throw new IOException(
            "write of " + bytes.length + " bytes at " + position + " beyond the end of " + name);
      }
      boolean losesPower = losesPower();
      System.arraycopy(bytes, 0, inode.visible, (int) position, bytes.length);
      inode.unsynced.add(new Write((int) position, bytes));
      endIf(losesPower);
    }

    @Override
    public void sync() throws IOException {
      checkOpen();
      endIf(losesPower());
      boolean fails = nextSyncFails;
      int end = inode.syncedEnd;
      for (Write write : inode.unsynced) {
        if (!fails) {
          copy(write, inode.durable, 0, write.bytes.length);
          end = Math.max(end, write.offset + write.bytes.length);
        }
      }
      inode.unsynced.clear();
      failIfAsked();
      if (inode.opened) {
        inode.opened = false; // Recovery rewrote the same content and confirmed nothing.
      } else if (end > inode.syncedEnd) {
        inode.confirmedEnd = inode.syncedEnd;
        inode.syncedEnd = end;
      }
    }

    @Override
    public void close() {
      closed = true;
    }

    private void checkOpen() throws IOException {
      if (closed) {
        throw new IOException(name + " is closed");
      }
    }
  }
}
