package dev.palisade.kv.server.backup;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.rehearsal.Reference;
import dev.palisade.kv.backup.rehearsal.RehearsalReport;
import dev.palisade.kv.backup.rehearsal.Rehearser;
import dev.palisade.kv.backup.rehearsal.RehearsingNode;
import dev.palisade.kv.backup.restore.ScratchRestore;
import dev.palisade.kv.backup.ship.Keeper;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.proto.kv.RehearsalState;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.runtime.SystemTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link Rehearser} to this node. One thread runs its turns. */
public final class Rehearsals implements RehearsingNode {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.backup");
  private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The node whose state a restore must equal. */
  record Live(
      Path data,
      Replica<?> replica,
      Supplier<KvStateMachine> state,
      Space space,
      BooleanSupplier isClosing) {}

  private final Live live;
  private final Archive archive;
  private final Keeper keeper;
  private final Rehearser rehearser;

  Rehearsals(Live live, Archive archive, Keeper keeper, long intervalSeconds) {
    this.live = live;
    this.archive = archive;
    this.keeper = keeper;
    rehearser = new Rehearser(archive, this, new SystemTime(), 1_000 * intervalSeconds);
  }

  /** Removes what a killed node has left, also if it no longer rehearses. */
  public static void removeScratch(Path data) {
    try {
      DurableFiles.delete(scratch(data));
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot remove the scratch folder {}: {}", scratch(data), e.toString());
    }
  }

  private static Path scratch(Path data) {
    return data.resolve("rehearsal.tmp");
  }

  /** Runs a turn; the next one is never due at once. */
  boolean runOnce() {
    try {
      rehearser.runOnce().ifPresent(Rehearsals::log);
    } catch (IOException e) {
      LOG.debug("cannot begin a rehearsal: {}", e.getMessage()); // The keeper warns of the target.
    } catch (ScratchRestore.StoppedException e) {
      LOG.info("the rehearsal ends without a result, because this node stops");
    }
    return false;
  }

  private static void log(RehearsalReport report) {
    if (report.failure().isEmpty()) {
      LOG.info(
          "the rehearsal restored entry {} with the cluster's state hash, in {} ms",
          report.success().index(),
          report.success().tookMillis());
    } else {
      LOG.warn("the rehearsal of a restore failed: {}", report.failure());
    }
  }

  /** Any thread. */
  RehearsalState state() {
    RehearsalReport.Success last = rehearser.success();
    return RehearsalState.newBuilder()
        .setIndex(last.index())
        .setAgeMillis(last.ageMillis())
        .setTookMillis(last.tookMillis())
        .setProblem(rehearser.problem())
        .build();
  }

  @Override
  public Optional<Reference> reference() {
    CompletableFuture<Optional<Reference>> found = new CompletableFuture<>();
    live.replica.readForObserver(
        new ObserverRead(
            System.nanoTime() + READ_NANOS,
            () -> found.complete(Optional.of(referenceOf(live.state.get()))),
            () -> found.complete(Optional.empty())));
    return found.completeOnTimeout(Optional.empty(), READ_NANOS, TimeUnit.NANOSECONDS).join();
  }

  private static Reference referenceOf(KvStateMachine machine) {
    return new Reference(machine.appliedIndex(), HexFormat.of().formatHex(machine.stateHash()));
  }

  @Override
  public long restorableIndex() {
    return keeper.isInOrder() ? keeper.restorableIndex() : 0;
  }

  @Override
  public Result restore(long index, Runnable progress) {
    requireRunning();
    LOG.info("rehearsing a restore of entry {}", index);
    // After damage a node restarts within its process, where its last rehearsal may still be
    // ending.
    Path folder = scratch(live.data).resolve(Long.toString(index));
    Result result =
        new ScratchRestore(
                archive,
                folder,
                SpareRoom.of(live.data, live.space),
                () -> {
                  requireRunning();
                  progress.run();
                })
            .to(index);
    requireRunning(); // The target is closed with the node, which is no failure of the backup.
    removeScratch(live.data);
    return result;
  }

  private void requireRunning() {
    if (live.isClosing.getAsBoolean()) {
      throw new ScratchRestore.StoppedException();
    }
  }

  @Override
  public void suspect(String object) {
    keeper.suspect(object);
  }

  @Override
  public void renewBase() {
    keeper.renewBase();
  }
}
