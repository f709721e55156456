package dev.palisade.kv.backup.restore;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.OutOfReachException;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.backup.archive.Span;
import dev.palisade.kv.backup.archive.Survey;
import dev.palisade.kv.backup.rehearsal.RehearsingNode.Result;
import dev.palisade.kv.rocks.BackgroundThrottle;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.raft.Invariant;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * One restore within a running node, into a folder that it removes again. It rests between pieces
 * of work, and gives up before the node runs short of disk or heap.
 */
public final class ScratchRestore {
  private static final long WORK_NANOS = 5_000_000;

  /** For one turn of each applier, and what clients send meanwhile. */
  private static final long LEAST_HEAP_BYTES = 64 << 20;

  /** RocksDB merges files between two looks at the disk, and the node's own files grow. */
  private static final long LEAST_MARGIN_BYTES = 32 << 20;

  private static final long MOST_MARGIN_BYTES = 256 << 20;

  /** What the node can spare at each moment. */
  public record Room(LongSupplier diskBytes, LongSupplier heapBytes) {}

  /** The node stops, so the restore has no result. */
  public static final class StoppedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Ends the restore from within. */
  private static final class GivenUpException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Result result;

    GivenUpException(Result result) {
      this.result = result;
    }
  }

  private final Archive archive;
  private final Path folder;
  private final Room room;
  private final Runnable progress;
  private final BackgroundThrottle throttle = new BackgroundThrottle();
  private long restedNanos = System.nanoTime();
  private long marginBytes = LEAST_MARGIN_BYTES;

  /**
   * Prepares it.
   *
   * @param progress is called between pieces of the work, and may throw {@link StoppedException}
   */
  public ScratchRestore(Archive archive, Path folder, Room room, Runnable progress) {
    this.archive = new PausingArchive(archive);
    this.folder = folder;
    this.room = room;
    this.progress = progress;
  }

  /** Restores the state after this entry, and recomputes its hash from the rows. */
  public Result to(long index) {
    try (Closeable _ = () -> DurableFiles.delete(folder)) {
      Optional<Span> newest = Survey.newest(archive, ScratchRestore::damaged);
      long baseBytes = newest.isEmpty() ? 0 : newest.get().base().read(archive).bytes();
      marginBytes = Math.clamp(baseBytes, LEAST_MARGIN_BYTES, MOST_MARGIN_BYTES);
      requireRoom(baseBytes);
      StateBuilder state = StateBuilder.inBackground(folder, this::restIfDue);
      ArchiveRestore.into(state, archive, RestorePoint.atIndex(index), ScratchRestore::damaged);
      return new Result.Restored(state.checkRows().stateHash());
    } catch (GivenUpException e) {
      return e.result;
    } catch (StoppedException e) {
      throw e;
    } catch (Archive.DamagedException e) {
      return resultOf(e);
    } catch (StateBuilder.WrongStateException | StateDamagedException | Invariant.Violation e) {
      return new Result.Unusable(String.valueOf(e.getMessage())); // That state is dropped.
    } catch (IOException | RuntimeException e) {
      boolean explainsItself =
          e.getClass() == IOException.class || e instanceof OutOfReachException;
      return new Result.Failed(explainsItself ? String.valueOf(e.getMessage()) : e.toString());
    }
  }

  /** A restore would go on with an older base, but the repair should begin at once. */
  private static void damaged(Archive.DamagedException e) {
    throw new GivenUpException(resultOf(e));
  }

  private static Result resultOf(Archive.DamagedException e) {
    return new Result.Damaged(e.object(), String.valueOf(e.getMessage()));
  }

  private void restIfDue() {
    if (System.nanoTime() - restedNanos >= WORK_NANOS) {
      rest();
    }
  }

  private void rest() {
    throttle.rest();
    progress.run();
    requireRoom(0);
    restedNanos = System.nanoTime();
  }

  private void requireRoom(long bytes) {
    long lacking = bytes + marginBytes - room.diskBytes.getAsLong();
    if (lacking > 0) {
      throw noRoom(
          "the disk of %s has no room for it; free at least %,d MiB"
              .formatted(folder.getParent(), Math.ceilDiv(lacking, 1 << 20)));
    }
    if (room.heapBytes.getAsLong() < LEAST_HEAP_BYTES) {
      throw noRoom("the heap has no room for it; raise PALISADE_MEMORY");
    }
  }

  private static GivenUpException noRoom(String why) {
    return new GivenUpException(
        new Result.Failed(
            why
                + ", or set backup-rehearse-seconds=0 and run 'palisade snapshot rehearse' elsewhere"));
  }

  /** Rests before each object that it reads. */
  private final class PausingArchive implements Archive {
    private final Archive real;

    PausingArchive(Archive real) {
      this.real = real;
    }

    @Override
    public byte[] get(String name) throws IOException {
      rest();
      return real.get(name);
    }

    @Override
    public List<Archive.Item> list(String within, String after, int most) throws IOException {
      return real.list(within, after, most);
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
      real.put(name, content);
    }

    @Override
    public void delete(String name) throws IOException {
      real.delete(name);
    }
  }
}
