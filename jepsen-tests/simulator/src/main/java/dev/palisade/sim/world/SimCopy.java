package dev.palisade.sim.world;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.ship.Keeper;
import dev.palisade.kv.backup.ship.Source;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.ClockFault;
import dev.palisade.kv.state.store.TermStart;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.EntryCodec;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A cluster that runs on a copy of a node's disk, with the same target. Its backup is the real one;
 * its log is invented. It overtakes the original, and keeps much or little log. It starts once the
 * archive has an entry that it lacks, so it may never change anything there. Not thread-safe.
 */
final class SimCopy implements Source, Archive {
  private static final long TURN_NANOS = 200_000_000;

  private final World world;
  private final SimArchive archive;
  private final Rng rng;
  private final List<TermStart> termStarts;
  private final TermStart own;
  private final int keptEntries;
  private final Keeper keeper;
  private long applied;

  private SimCopy(World world, SimArchive archive, SimNode node, KvStateMachine copied) {
    this.world = world;
    this.archive = archive;
    rng = Rng.of(world.seed(), "copy of the cluster");
    applied = copied.appliedIndex() + 1;
    own = new TermStart(copied.applied().term() + 1, applied, copied.lastHlc() + 1_000);
    termStarts = Stream.concat(copied.termStarts().stream(), Stream.of(own)).toList();
    keptEntries = rng.pick(List.of(5, 1_000_000));
    keeper = new Keeper(this, this, node.hardware().clock(), SimArchive.POLICY, new SimNote());
  }

  /** Copies the disk of a node now, if one runs at a level that marks terms. */
  static void begin(World world, SimArchive archive) {
    for (SimNode node : world.begun()) {
      KvStateMachine machine = node.machine();
      if (machine != null && !machine.termStarts().isEmpty()) {
        world.trace().note("the disk of " + node.id() + " is copied at " + machine.applied());
        new SimCopy(world, archive, node, machine).turn();
        return;
      }
    }
  }

  private void turn() {
    if (archive.reaches(own.index())) {
      applied = Math.max(applied, world.oracles().applied().lastIndex() - 50) + rng.below(50);
      keeper.shipper().runOnce();
      keeper.runOnce();
      if (keeper.restorableIndex() > 0) {
        throw wrong("reports " + keeper.restorable());
      }
    }
    world.scheduler().after(rng.around(TURN_NANOS), this::turn);
  }

  @Override
  public long leadingTerm() {
    return own.term();
  }

  @Override
  public boolean knowsLeader() {
    return true;
  }

  @Override
  public long appliedIndex() {
    return applied;
  }

  @Override
  public Optional<EntryBatch> read(long from, int maxBytes) {
    if (from > applied || from < Math.max(own.index(), applied - keptEntries)) {
      return Optional.empty();
    }
    ByteBuffer record =
        EntryCodec.encode(
            new EntryId(from, own.term()),
            EntryKind.NO_OP,
            own.hlc() + from - own.index(),
            ByteBuffer.allocate(0));
    return Optional.of(EntryCodec.split(record, from));
  }

  @Override
  public List<TermStart> termStarts() {
    return termStarts;
  }

  @Override
  public List<ClockFault> clockFaults() {
    return List.of(new ClockFault(1, 2));
  }

  @Override
  public void takeSnapshot(Consumer<Optional<Source.Held>> taken) {
    throw wrong("begins to send a snapshot");
  }

  @Override
  public Optional<ByteBuffer> readFile(Source.Held held, String file, long offset, int maxBytes) {
    return Optional.empty();
  }

  @Override
  public void put(String name, byte[] content) {
    throw wrong("writes " + name);
  }

  @Override
  public void delete(String name) {
    throw wrong("deletes " + name);
  }

  @Override
  public byte[] get(String name) throws IOException {
    return archive.get(name);
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) throws IOException {
    return archive.list(folder, after, most);
  }

  private static Violation wrong(String what) {
    return new Violation(Oracle.ARCHIVE, "a copy of the cluster " + what);
  }
}
