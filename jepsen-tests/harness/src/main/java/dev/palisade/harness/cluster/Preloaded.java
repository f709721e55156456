package dev.palisade.harness.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Controls the preloaded libraries of one node through two small files in its directory. Settings
 * survive restarts of the node. Thread-safe.
 */
public final class Preloaded {
  /** How a node's disk behaves. The order matches the library's modes. */
  public enum Disk {
    FINE,
    /** Writes fail: the disk is full. */
    FULL,
    /** Writes and syncs hang. */
    STALLED,
    /** Syncs fail. */
    SYNC_FAILS,
    /**
     * Syncs hang, and the data that each write replaces is recorded, so that writes can be undone
     * after the node was killed: see {@link UnsyncedWrites}.
     */
    UNSYNCED,
    /** Each sync takes 100 ms longer. */
    SLOW,
    /** Each sync takes 300 ms longer. */
    SLOWER,
    /** Each sync takes 500 ms longer. */
    SLOWEST
  }

  private static final int CONTROL_BYTES = 4096;

  private final Set<Preload> preloads;
  private final Path clock;
  private final Path disk;
  private final String below;

  Preloaded(Set<Preload> preloads, NodePlan plan, SystemUnderTest system) {
    this.preloads = preloads;
    this.clock = plan.directory().resolve("clock");
    this.disk = plan.directory().resolve("disk");
    this.below = system.logDirectory(plan) + ":" + system.stateDirectory(plan);
  }

  void prepare() {
    try {
      Files.createDirectories(clock.getParent());
      if (preloads.contains(Preload.CLOCK)) {
        setClock(0);
      }
      if (preloads.contains(Preload.DISK)) {
        Files.write(disk, new byte[CONTROL_BYTES]);
      }
    } catch (IOException e) {
      throw new ClusterException("could not write to " + clock.getParent(), e);
    }
  }

  Map<String, String> environment() {
    Map<String, String> variables = new LinkedHashMap<>();
    StringBuilder libraries = new StringBuilder();
    if (preloads.contains(Preload.CLOCK)) {
      libraries.append(Libraries.compiled(Preload.CLOCK));
      variables.put("PALISADE_CLOCK_CONTROL", clock.toString());
    }
    if (preloads.contains(Preload.DISK)) {
      libraries.append(libraries.isEmpty() ? "" : ":").append(Libraries.compiled(Preload.DISK));
      variables.put("PALISADE_DISK_CONTROL", disk.toString());
      variables.put("PALISADE_DISK_BELOW", below);
    }
    if (!libraries.isEmpty()) {
      variables.put("LD_PRELOAD", libraries.toString());
    }
    return variables;
  }

  /**
   * Sets a node's wall clock ahead or back at once. Its monotonic clock and timed waits are not
   * affected.
   *
   * @param aheadMillis negative to set it back
   */
  public void setClock(long aheadMillis) {
    require(Preload.CLOCK);
    ByteBuffer nanos = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
    nanos.putLong(TimeUnit.MILLISECONDS.toNanos(aheadMillis)).flip();
    try (FileChannel file =
        FileChannel.open(clock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.write(nanos, 0);
    } catch (IOException e) {
      throw new ClusterException("could not set the clock in " + clock, e);
    }
  }

  /** Sets how the disk behaves from now on, and resets {@linkplain #touched the counter}. */
  public void setDisk(Disk what) {
    require(Preload.DISK);
    ByteBuffer words = words();
    words.putInt(what.ordinal()).putInt(0).flip();
    try (FileChannel file = FileChannel.open(disk, StandardOpenOption.WRITE)) {
      file.write(words, 0);
    } catch (IOException e) {
      throw new ClusterException("could not write " + disk, e);
    }
  }

  /** How many calls have failed, hung or been recorded since the disk's behaviour was last set. */
  public int touched() {
    require(Preload.DISK);
    ByteBuffer words = words();
    try (FileChannel file = FileChannel.open(disk, StandardOpenOption.READ)) {
      file.read(words, 0);
      return words.getInt(Integer.BYTES);
    } catch (IOException e) {
      throw new ClusterException("could not read " + disk, e);
    }
  }

  /**
   * What a node wrote while its disk was {@link Disk#UNSYNCED}, and its unsynced directory entries.
   */
  public UnsyncedWrites unsynced() {
    require(Preload.DISK);
    return new UnsyncedWrites(
        beside(".undo"), new UnsyncedNames(beside(".names"), beside(".stash")));
  }

  private Path beside(String suffix) {
    return disk.resolveSibling(disk.getFileName() + suffix);
  }

  private static ByteBuffer words() {
    return ByteBuffer.allocate(2 * Integer.BYTES).order(ByteOrder.nativeOrder());
  }

  private void require(Preload preload) {
    if (!preloads.contains(preload)) {
      throw new ClusterException(
          "the nodes were started without " + preload + "; add it to the cluster's shape");
    }
  }
}
