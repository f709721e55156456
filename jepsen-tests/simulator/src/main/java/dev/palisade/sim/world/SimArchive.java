package dev.palisade.sim.world;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.ship.ArchivedState;
import dev.palisade.kv.backup.ship.Shipper;
import dev.palisade.raft.Entry;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The archive of a simulated cluster. While faults last, it is away at times, and requests fail, of
 * which some take effect seconds later. Not thread-safe.
 */
public final class SimArchive implements Archive {
  private static final long SECOND = 1_000_000_000L;

  private final World world;
  private final Rng rng;
  private final long faultyUntilNanos;
  private final TreeMap<String, byte[]> objects = new TreeMap<>();
  private final ArchiveOracle oracle;
  private long awayUntilNanos;
  private boolean isChecking;

  public SimArchive(World world, long faultyUntilNanos) {
    this.world = world;
    this.faultyUntilNanos = faultyUntilNanos;
    rng = Rng.of(world.seed(), "archive");
    oracle = new ArchiveOracle(world, this);
  }

  /** Runs the shipper of a process from now on. */
  void serve(SimNode node, SimProcess process) {
    SimSnapshots snapshots = node.hardware().snapshots();
    ArchivedState state =
        new ArchivedState() {
          @Override
          public Optional<ArchivedState.Held> hold(Snapshot snapshot) {
            return snapshots
                .parts(snapshot.reference())
                .map(
                    parts ->
                        new ArchivedState.Held(
                            snapshot,
                            process.machine().lastHlc(),
                            ByteBuffer.allocate(0),
                            parts,
                            snapshots.pin(snapshot)));
          }

          @Override
          public boolean changesNothing(Entry command) {
            return false;
          }
        };
    snapshots.unpin();
    Shipper shipper =
        new Shipper(
            process.replica(),
            snapshots,
            state,
            this,
            new Shipper.Options(ArchiveOracle.KEEP_MILLIS, 4_096));
    process
        .replica()
        .snapshotter()
        .keepForArchive(shipper::neededFrom, world.server().get(Setting.BACKUP_BACKLOG_BYTES));
    node.run(process, 0, () -> turn(node, process, shipper));
  }

  private void turn(SimNode node, SimProcess process, Shipper shipper) {
    boolean hasMore;
    try {
      hasMore = shipper.runOnce(node.monotonicNanos());
    } catch (IOException e) {
      hasMore = false;
    }
    node.run(
        process,
        rng.around(hasMore ? SECOND / 50 : SECOND / 4),
        () -> turn(node, process, shipper));
  }

  /** Whether it can restore the entry with this index. */
  public boolean reaches(long index) {
    return oracle.reachedIndex() >= index;
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    change("gets " + name, () -> objects.put(name, content));
  }

  @Override
  public void delete(String name) throws IOException {
    change("drops " + name, () -> objects.remove(name));
  }

  private void change(String what, Runnable effect) throws IOException {
    requirePresent();
    Runnable checked =
        () -> {
          world.trace().note("the archive " + what);
          effect.run();
          isChecking = true;
          oracle.check();
          isChecking = false;
        };
    if (isFaulty() && rng.chance(0.1)) {
      world.scheduler().after(rng.between(0, 10 * SECOND), checked);
      throw new IOException("no answer");
    }
    checked.run();
  }

  @Override
  public byte[] get(String name) throws IOException {
    requirePresent();
    byte[] content = objects.get(name);
    if (content == null) {
      throw new Archive.DamagedException(name, "is missing");
    }
    return content;
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) throws IOException {
    requirePresent();
    return objects.tailMap(after, false).entrySet().stream()
        .takeWhile(each -> each.getKey().startsWith(folder))
        .limit(most)
        .map(each -> new Archive.Item(each.getKey(), each.getValue().length))
        .toList();
  }

  private boolean isFaulty() {
    return !isChecking && world.scheduler().nowNanos() < faultyUntilNanos;
  }

  private void requirePresent() throws IOException {
    long now = world.scheduler().nowNanos();
    if (isFaulty() && now >= awayUntilNanos && rng.chance(0.01)) {
      awayUntilNanos = now + rng.between(0, 8 * SECOND);
    }
    if (isFaulty() && now < awayUntilNanos) {
      throw new IOException("the target is away");
    }
  }
}
