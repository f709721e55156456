package dev.palisade.system.disk;

import static dev.palisade.system.disk.ScriptedLeader.ALL;
import static dev.palisade.system.disk.ScriptedLeader.COMPACTED;
import static dev.palisade.system.disk.ScriptedLeader.FEW;
import static dev.palisade.system.disk.ScriptedLeader.IN_SNAPSHOT;
import static dev.palisade.system.disk.ScriptedLeader.MANY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import dev.palisade.harness.cluster.FailingCalls;
import dev.palisade.harness.cluster.FailingCalls.Caller;
import dev.palisade.harness.cluster.FailingCalls.Errno;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.server.Damage;
import dev.palisade.kv.server.disk.FullDisk;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StoreException;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.RocksDBException;

/**
 * One life of a follower in which a call of its disk fails, and its next start. The follower must
 * then have every entry that it has acknowledged, in whole rows, without the help of a peer.
 */
final class FailingRun {
  /** RocksDB begins to recover a second after an error. */
  private static final Duration SLOW_CLOSE = Duration.ofSeconds(2);

  private static final AtomicInteger RUNS = new AtomicInteger();

  /**
   * @param call the number of the call that fails; 0 for none
   */
  record Fault(Caller caller, int call, Errno error, boolean isForGood, boolean closesSlowly) {}

  @FunctionalInterface
  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private final FailingCalls disk;
  private final ScriptedLeader leader;
  private final Fault fault;
  private final Path folder;
  private final SteppedFollower follower;

  FailingRun(FailingCalls disk, ScriptedLeader leader, Fault fault) {
    this.disk = disk;
    this.leader = leader;
    this.fault = fault;
    // A database that an earlier run has left open keeps its path locked.
    folder = disk.folder().resolve(Integer.toString(RUNS.incrementAndGet()));
    follower = new SteppedFollower(folder, leader);
  }

  /** Returns how many calls the life has made. */
  Map<Caller, Integer> run() throws IOException, InterruptedException {
    DurableFiles.delete(disk.folder());
    disk.fail(fault.caller(), fault.call(), fault.error(), fault.isForGood());
    try {
      if (!survives(this::live) && fault.closesSlowly()) {
        Thread.sleep(SLOW_CLOSE);
      }
      survives(follower::abandon);
      Map<Caller, Integer> calls = new EnumMap<>(Caller.class);
      Arrays.stream(Caller.values()).forEach(each -> calls.put(each, disk.callsOf(each)));
      if (fault.isForGood()) {
        survives(this::start);
        survives(follower::abandon);
      }
      disk.heal();
      startAndCheck();
      return calls;
    } finally {
      disk.heal();
      follower.abandon();
    }
  }

  private void live() throws IOException, InterruptedException {
    follower.start();
    for (int index = 1; index <= FEW; index++) {
      follower.append(index - 1, index);
      follower.state().store().flush();
    }
    follower.append(FEW, MANY);
    takeTurn();
    follower.state().store().flush();
    while (tables() >= FEW && disk.failed().isEmpty()) {
      Thread.sleep(5);
    }
    follower.append(MANY, COMPACTED);
    follower.state().reclaimSpace();
    follower.takeSnapshot();
    if (disk.failed().isEmpty()) {
      assertThat(tables()).as("tables after the reclaim").isOne();
    }
    follower.installSnapshot();
    assertThat(follower.appliedIndex()).as("after the snapshot").isEqualTo(IN_SNAPSHOT);
    follower.append(IN_SNAPSHOT, ALL);
    follower.state().store().flush();
    assertThat(follower.acknowledgedIndex()).isEqualTo(ALL);
  }

  /** As a node does in its turn, and it goes on if that fails. */
  private void takeTurn() {
    try {
      follower.state().flushIfSoonFull();
      follower.state().mergeInTurn(true);
    } catch (StoreException e) {
      judge(e);
    }
  }

  private long tables() throws IOException {
    Path database = folder.resolve("state/db-1");
    return DurableFiles.names(database).stream().filter(name -> name.endsWith(".sst")).count();
  }

  private boolean survives(Work work) throws InterruptedException {
    try {
      work.run();
      return true;
    } catch (IOException | RuntimeException e) {
      judge(e);
      return false;
    }
  }

  /** What would a node make of this failure? */
  private void judge(Exception failure) {
    var causes = Throwables.getCausalChain(failure);
    if (disk.failed().isEmpty()
        || Damage.of(failure) != null
        || !(causes.getLast() instanceof IOException
            || causes.getLast() instanceof RocksDBException)) {
      throw new AssertionError("this is not the error of the disk", failure);
    }
    boolean mustPause =
        fault.error() == Errno.ENOSPC
            && causes.stream().noneMatch(SyncFailedException.class::isInstance);
    if (mustPause != (FullDisk.reasonOf(failure) != null)) {
      throw new AssertionError(mustPause ? "this ends the process" : "this pauses", failure);
    }
  }

  /**
   * If RocksDB cannot sync the record of an ingestion, it deletes the files that the record names.
   * The follower must then refuse its state, and is repaired as a node would be.
   */
  private void start() throws IOException {
    try {
      follower.start();
    } catch (StateDamagedException damage) {
      if (!disk.failed().matches("sync .*/MANIFEST-\\d+")
          || !Files.exists(folder.resolve("state/db-1/staged"))) {
        throw damage;
      }
      follower.abandon();
      disk.heal();
      RocksState.quarantine(folder.resolve("state"));
      follower.start();
    }
  }

  private void startAndCheck() throws IOException {
    long acknowledged = follower.acknowledgedIndex();
    start();
    follower.heartbeat(acknowledged);
    assertThat(follower.appliedIndex()).as("applied index").isGreaterThanOrEqualTo(acknowledged);
    checkRows();
    follower.append(follower.appliedIndex(), ALL);
    assertThat(follower.appliedIndex()).as("after catching up").isEqualTo(ALL);
    follower.state().store().flush();
    checkRows();
  }

  private void checkRows() {
    assertThat(follower.hashOfRows())
        .as("hash of the rows at entry %d", follower.appliedIndex())
        .isEqualTo(leader.hashAt(follower.appliedIndex()));
  }
}
