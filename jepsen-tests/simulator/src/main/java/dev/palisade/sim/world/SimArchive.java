package dev.palisade.sim.world;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Names;
import dev.palisade.kv.backup.rollback.ReplicaPast;
import dev.palisade.kv.backup.rollback.RollbackCheck;
import dev.palisade.kv.backup.ship.Keeper;
import dev.palisade.kv.backup.ship.Policy;
import dev.palisade.kv.backup.ship.ReplicaSource;
import dev.palisade.kv.backup.ship.Source;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.Replica;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The archive of a simulated cluster. While faults last, it is away at times, and requests fail, of
 * which some take effect seconds later. By the seed, its target also damages objects and fills up,
 * or a copy of the cluster wants to write to it. Not thread-safe.
 */
public final class SimArchive implements Archive {
  private static final long SECOND = 1_000_000_000L;

  /** A run lasts for seconds, not for days. */
  static final Policy POLICY = new Policy(6_000, 4_096, 1_500, 2_000);

  /** Damage does not expire before a full check meets it. */
  private static final Policy LONG_KEPT = new Policy(600_000, 32_768, 1_500, 2_000);

  private enum Mishap {
    LOST,
    CUT,
    FLIPPED,
    HIDDEN,
    FULL,
    EMPTIED
  }

  private final World world;
  private final Rng rng;
  private final long faultyUntilNanos;
  private final TreeMap<String, byte[]> objects = new TreeMap<>();
  private final Policy policy;
  private final ArchiveOracle oracle;
  private final TreeMap<String, byte[]> hidden = new TreeMap<>();

  /** Those whose checksum would not match. */
  private final TreeSet<String> spoiled = new TreeSet<>();

  private final TreeMap<NodeId, SimNote> notes = new TreeMap<>();
  private long quotaBytes = Long.MAX_VALUE;
  private long awayUntilNanos;
  private long identity;
  private @Nullable NodeId blind;
  private boolean isChecking;

  /** Whether its only faults are the outages of {@link #beAway}. No oracle reads it then. */
  private final boolean isIntact;

  public SimArchive(World world, long faultyUntilNanos) {
    this(world, faultyUntilNanos, false);
  }

  /** An archive that keeps all objects, for a cluster whose history may change. */
  public static SimArchive intact(World world) {
    return new SimArchive(world, 0, true);
  }

  private SimArchive(World world, long faultyUntilNanos, boolean isIntact) {
    this.isIntact = isIntact;
    this.world = world;
    this.faultyUntilNanos = faultyUntilNanos;
    rng = Rng.of(world.seed(), "archive");
    boolean misbehaves = rng.chance(0.5);
    policy = misbehaves && Rng.of(world.seed(), "retention").chance(0.5) ? LONG_KEPT : POLICY;
    oracle = new ArchiveOracle(world, this, policy.keepMillis());
    if (isIntact) {
      return;
    }
    if (misbehaves) {
      misbehaveSometimes();
    } else {
      world
          .scheduler()
          .after(rng.between(2 * SECOND, 10 * SECOND), () -> SimCopy.begin(world, this));
    }
  }

  /** Checks the folder of a process against the archive; call it before the first turn. */
  void guard(SimNode node, SimProcess process) {
    Replica<?> replica = process.replica();
    replica.restrain(RollbackCheck.AT_START);
    RollbackCheck check =
        new RollbackCheck(
            new ReplicaPast(
                replica, process::machine, ReplicaPast.Found.in(process.machine(), true)),
            asked -> new Seen(node.id(), asked),
            node.hardware().clock(),
            notesOf(node.id()).ofCheck(),
            replica::restrain);
    check(node, process, check, 0);
  }

  private void check(SimNode node, SimProcess process, RollbackCheck check, long afterNanos) {
    node.run(
        process,
        afterNanos,
        () -> {
          check.tick();
          check.look();
          check(node, process, check, SECOND / 10);
        });
  }

  private SimNote notesOf(NodeId node) {
    return notes.computeIfAbsent(node, _ -> new SimNote());
  }

  /** What a reader finds under an identity. It suffers outages, but begins none. */
  private final class Seen implements Archive {
    private final NodeId reader;
    private final long asked;

    Seen(NodeId reader, long asked) {
      this.reader = reader;
      this.asked = asked;
    }

    @Override
    public List<Archive.Item> list(String folder, String after, int most) throws IOException {
      requireNotAway();
      if (reader.equals(blind)) {
        throw new IOException("access denied");
      }
      return asked == identity ? listed(folder, after, most) : List.of();
    }

    @Override
    public byte[] get(String name) throws IOException {
      requireNotAway();
      return contentOf(name);
    }

    @Override
    public void put(String name, byte[] content) {
      throw new Violation(Oracle.ARCHIVE, "the check of a folder writes " + name);
    }

    @Override
    public void delete(String name) {
      throw new Violation(Oracle.ARCHIVE, "the check of a folder deletes " + name);
    }
  }

  /** Runs the backup of a process from now on. */
  void serve(SimNode node, SimProcess process) {
    SimSnapshots snapshots = node.hardware().snapshots();
    snapshots.unpin();
    Source source =
        new ReplicaSource(
            process.replica(),
            snapshots,
            process::machine,
            snapshot ->
                snapshots
                    .parts(snapshot.reference())
                    .map(
                        parts ->
                            new Source.Held(
                                snapshot,
                                process.machine().lastHlc(),
                                ByteBuffer.allocate(0),
                                parts,
                                snapshots.pin(snapshot))));
    Keeper keeper = new Keeper(source, this, node.hardware().clock(), policy, notesOf(node.id()));
    process
        .replica()
        .snapshotter()
        .keepForArchive(keeper::neededFrom, world.server().get(Setting.BACKUP_BACKLOG_BYTES));
    repeat(node, process, 0, keeper.shipper()::runOnce);
    repeat(node, process, 0, () -> keep(node, source, keeper));
  }

  private void repeat(SimNode node, SimProcess process, long afterNanos, BooleanSupplier turn) {
    node.run(
        process,
        afterNanos,
        () ->
            repeat(
                node, process, rng.around(turn.getAsBoolean() ? SECOND / 50 : SECOND / 10), turn));
  }

  private boolean keep(SimNode node, Source source, Keeper keeper) {
    if (identity == 0 && node.machine() instanceof KvStateMachine state) {
      identity = state.lineage().identity();
    }
    Keeper.Look before = keeper.look();
    boolean hasMore = keeper.runOnce();
    Keeper.Look look = keeper.look();
    if (look != null && !look.equals(before)) {
      world
          .trace()
          .remark(() -> node.id() + " finds " + keeper.restorable() + keeper.warnings() + look);
      boolean hasListed = source.leadingTerm() != 0;
      withoutFaults(
          () -> oracle.reported(node.id(), keeper.restorable(), look.scrubbedIndex(), hasListed));
    }
    return hasMore;
  }

  private void withoutFaults(Runnable check) {
    if (!isIntact) {
      isChecking = true;
      check.run();
      isChecking = false;
    }
  }

  private void misbehaveSometimes() {
    world
        .scheduler()
        .after(
            rng.around(2 * SECOND),
            () -> {
              if (isFaulty()) {
                misbehave();
                misbehaveSometimes();
              }
            });
  }

  /** It spares single marks of terms: without mark and log, only an operator knows the owner. */
  private void misbehave() {
    String folder =
        rng.pick(List.of(Names.LOG, Names.LOG, Names.FILES, Names.FILES, Names.BASES, "reports/"));
    List<String> names = List.copyOf(objects.subMap(folder, folder + "~").keySet());
    if (names.isEmpty()) {
      return;
    }
    String name = rng.chance(0.5) ? names.getLast() : rng.pick(names);
    byte[] content = Objects.requireNonNull(objects.get(name));
    Mishap mishap =
        rng.chance(0.05)
            ? Mishap.EMPTIED
            : rng.pick(
                List.of(Mishap.LOST, Mishap.CUT, Mishap.FLIPPED, Mishap.HIDDEN, Mishap.FULL));
    world.trace().note("the target misbehaves: " + mishap + " at " + name);
    oracle.damaged(mishap == Mishap.FLIPPED);
    switch (mishap) {
      case LOST -> forget(name);
      case CUT -> {
        objects.put(name, Arrays.copyOf(content, content.length / 2));
        spoiled.add(name);
      }
      case FLIPPED -> spoiled.add(name);
      case HIDDEN -> {
        objects.remove(name);
        hidden.put(name, content);
        world.scheduler().after(rng.between(0, 4 * SECOND), () -> reveal(name));
      }
      case FULL -> {
        quotaBytes = bytes();
        world.scheduler().after(rng.between(0, 8 * SECOND), () -> quotaBytes = Long.MAX_VALUE);
      }
      case EMPTIED -> objects.clear();
    }
  }

  private void reveal(String name) {
    byte[] content = hidden.remove(name);
    if (content != null) {
      world.trace().note("the target shows " + name + " again");
      objects.put(name, content);
    }
  }

  private void forget(String name) {
    objects.remove(name);
    hidden.remove(name);
    spoiled.remove(name);
  }

  private long bytes() {
    return objects.values().stream().mapToLong(content -> content.length).sum();
  }

  /** An intact archive does not answer for this long. */
  public void beAway(long nanos) {
    world.trace().note("the target is away for " + nanos / 1_000_000 + " ms");
    awayUntilNanos = world.scheduler().nowNanos() + nanos;
  }

  /** The check of this node's folder never gets an answer from now on. */
  public void hideFrom(NodeId node) {
    world.trace().note("the target refuses the check of " + node);
    blind = node;
  }

  /** The last entry in any object; 0 for none. */
  public long endIndex() {
    return objects.keySet().stream()
        .filter(name -> name.startsWith(Names.LOG) || name.startsWith(Names.BASES))
        .mapToLong(name -> Names.numbers(name)[0])
        .max()
        .orElse(0);
  }

  /** Copies what a node's folder says of the archive; the result puts it back. */
  public Runnable copyNotes(NodeId node) {
    SimNote copy = notesOf(node).copy();
    return () -> notes.put(node, copy);
  }

  /** Whether a node has reported this entry as restorable after a full check, and rightly so. */
  public boolean reaches(long index) {
    return oracle.reachedIndex() >= index;
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    if (isFaulty() && bytes() + content.length > quotaBytes) {
      throw new Archive.FullException("no room for " + name);
    }
    change(
        "gets " + name,
        () -> {
          forget(name);
          objects.put(name, content);
        });
  }

  @Override
  public void delete(String name) throws IOException {
    change("drops " + name, () -> forget(name));
  }

  private void change(String what, Runnable effect) throws IOException {
    requirePresent();
    Runnable checked =
        () -> {
          world.trace().note("the archive " + what);
          effect.run();
          withoutFaults(oracle::check);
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
    return contentOf(name);
  }

  private byte[] contentOf(String name) throws IOException {
    byte[] content = objects.get(name);
    if (content == null || spoiled.contains(name)) {
      throw new Archive.DamagedException(name, "is missing or damaged");
    }
    return content;
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) throws IOException {
    requirePresent();
    return listed(folder, after, most);
  }

  private List<Archive.Item> listed(String folder, String after, int most) {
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
    requireNotAway();
  }

  private void requireNotAway() throws IOException {
    if ((isIntact || isFaulty()) && world.scheduler().nowNanos() < awayUntilNanos) {
      throw new IOException("the target is away");
    }
  }
}
