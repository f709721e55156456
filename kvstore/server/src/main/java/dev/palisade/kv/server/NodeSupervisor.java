package dev.palisade.kv.server;

import static dev.palisade.raft.jobs.Job.OnFailure.HALT;

import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.migration.folder.TakeoverException;
import dev.palisade.kv.rocks.LastMembership;
import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.StoredFormat;
import dev.palisade.kv.server.bootstrap.BootstrapException;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.disk.FullDisk;
import dev.palisade.kv.server.observe.Diagnostics;
import dev.palisade.kv.server.observe.LogTail;
import dev.palisade.kv.server.port.ClientCapacity;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.StateFormatException;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.Membership;
import dev.palisade.raft.jobs.Halt;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.log.LoggedMembership;
import dev.palisade.raft.replica.ForeignLogException;
import dev.palisade.raft.replica.NewerFeatureLevelException;
import dev.palisade.raft.replica.roster.IdHasRunException;
import dev.palisade.raft.runtime.RaftNode;
import dev.palisade.raft.runtime.ReadOnlyDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node from its start to its end. If its log or its state is damaged, it restarts the node
 * without the damaged part, within the same process. If its disk is full, it stops the node as a
 * crash would, and restarts it once there is room. Thread-safe.
 */
public final class NodeSupervisor {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** If damage occurs more often than this, the disk must be replaced. */
  private static final int MOST_REPAIRS = 5;

  private static final long WITHIN_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final Job REPAIR = Job.timer("repair", HALT).atStop(Stop.finish(0));

  /** A pause doubles up to this, because the node may need more room than it has waited for. */
  private static final long LONGEST_PAUSE_SECONDS = 16;

  /** How a node ended. */
  public enum End {
    STOPPED,
    REMOVED
  }

  private final ServerConfig config;
  private final Jobs jobs;
  private final Worker repairer;
  private final Path stateFolder;
  private final CompletableFuture<End> ended = new CompletableFuture<>();
  private final ArrayDeque<Long> repairs = new ArrayDeque<>();

  /** Shows the node, and that it is being repaired; null before the start. Guarded by this. */
  private @Nullable OperatorPort operators;

  private final Diagnostics diagnostics;
  private @Nullable LogTail log;

  /** Guarded by this. */
  private @Nullable ServedNode running;

  /** The membership that the node knew when it found damage. Guarded by this. */
  private @Nullable Membership known;

  /** Guarded by this. */
  private boolean isStopped;

  /** Null unless the node waits for room. Guarded by this, like the next two. */
  private @Nullable FullDisk fullDisk;

  private long pauseSeconds;
  private long pausedNanos;

  /**
   * @param halt ends the process when the node can no longer be trusted
   */
  public NodeSupervisor(ServerConfig config, Halt halt) {
    this.config = config;
    jobs = new Jobs(halt);
    repairer = jobs.start(REPAIR);
    this.stateFolder = config.folder().state();
    diagnostics = Diagnostics.of(config, jobs);
  }

  /** All background work of the node, also across repairs. */
  public Jobs jobs() {
    return jobs;
  }

  /**
   * Starts the node; {@link #await} waits for its end.
   *
   * @throws NodeFailedException if it cannot start; the message says what to do
   * @throws StoreException if RocksDB fails
   * @throws IOException if the disk or the network fails
   */
  public synchronized void start() throws IOException {
    boolean isStarted = false;
    try {
      requireUsableFolder();
      openOperatorPort();
      startNode();
      isStarted = true;
    } finally {
      if (!isStarted) {
        closeOperatorPort();
      }
    }
  }

  /** This comes before anything writes to the node's folder. */
  private void requireUsableFolder() throws IOException {
    try {
      new EtcdFolder(config.data(), null).requireUsableByNode();
      StoredFormat.requireCurrent(stateFolder);
    } catch (StateFormatException | BootstrapException | TakeoverException e) {
      throw new NodeFailedException(
          "cannot use %s, which is unchanged: %s".formatted(config.data(), e.getMessage()), e);
    }
  }

  /** Repairs what is damaged, as often as necessary. */
  private void startNode() throws IOException {
    while (!isStopped) {
      Damage damage;
      try {
        run();
        return;
      } catch (NewerFeatureLevelException | ForeignLogException e) {
        throw new NodeFailedException(String.valueOf(e.getMessage()), e);
      } catch (IdHasRunException e) {
        throw refusal(e);
      } catch (StoreException | IOException e) {
        Damage found = Damage.of(e);
        if (found == null || !found.isOfState()) {
          throw e;
        }
        damage = found;
      }
      prepareRepair(damage);
    }
  }

  private void openOperatorPort() throws IOException {
    if (log == null && !isStopped) {
      log = LogTail.into(diagnostics.events());
      operators = OperatorPort.open(config, diagnostics.keys(), jobs);
    }
  }

  private void closeOperatorPort() {
    if (operators != null) {
      operators.close();
      operators = null;
    }
    if (log != null) {
      log.stop();
      log = null;
      diagnostics.report().close();
    }
  }

  /** Shows this node to operators from now on; null while there is none. */
  private void show(@Nullable ServedNode now) {
    diagnostics.report().show(now);
    OperatorPort port = operators;
    if (port != null) {
      port.show(now);
      if (now != null) {
        now.server().figures().administeredAt(port.endpoint());
      }
    }
  }

  /** Waits until the node has stopped or is no longer a member. */
  public End await() throws IOException, InterruptedException {
    try {
      return ended.get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof IOException failed) {
        throw failed;
      }
      throw cause instanceof RuntimeException failed ? failed : new IllegalStateException(e);
    }
  }

  /** Whether its etcd port no longer holds clients back after the start. */
  public synchronized boolean servesEtcdClients() {
    return running != null && running.server().servesEtcdClients();
  }

  /** Serves on until the cluster can spare this node, at most for {@code stop-wait-seconds}. */
  public void awaitBeingSpared() throws InterruptedException {
    StopWait.await(this::replica, config.failures().stopWaitSeconds());
  }

  private synchronized Optional<RaftNode<?>> replica() {
    return Optional.ofNullable(running).map(each -> each.server().node());
  }

  /** Stops the node cleanly. */
  public synchronized void stop() {
    isStopped = true;
    ServedNode current = running;
    running = null;
    show(null);
    try {
      if (fullDisk != null) {
        fullDisk.close();
      }
      if (current != null) {
        current.server().close();
        current.rocks().close();
      }
    } catch (IOException | StoreException e) {
      LOG.error("did not stop cleanly: {}", e.getMessage());
    } finally {
      closeOperatorPort();
      jobs.close();
      ended.complete(End.STOPPED);
    }
  }

  private void run() throws IOException {
    long spareFiles = ClientCapacity.spareFiles(config.memory().clientLimits());
    RocksState state =
        RocksState.open(stateFolder, config.memory().storeSizes().withSpareFiles(spareFiles), jobs);
    PalisadeServer server = null;
    try {
      state.checkRowsIfInDoubt();
      server = PalisadeServer.start(config, new NodeStorage(state, state), jobs, diagnostics);
      running = new ServedNode(server, state, config);
      show(running);
    } finally {
      if (server == null) {
        state.abandon();
      }
    }
    server.removed().thenRun(() -> ended.complete(End.REMOVED));
    server.refused().thenAccept(e -> ended.completeExceptionally(refusal(e)));
    PalisadeServer started = server;
    server.damaged().thenAccept(damage -> takeDown(started, () -> repair(started, state, damage)));
    server
        .full()
        .thenAccept(reason -> takeDown(started, () -> abandonAndPause(started, state, reason)));
  }

  private NodeFailedException refusal(IdHasRunException e) {
    String why =
        config.cluster().identity() == null
            ? e.getMessage()
            : "this member started on an empty folder, but %s knows that it has run before. %s"
                .formatted(e.witness(), InitialCluster.AFTER_REFUSAL);
    return new NodeFailedException("cannot use %s: %s".formatted(config.data(), why), e);
  }

  /** A step between two runs of the node. */
  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  /** Only the first failure of a run counts. */
  private void takeDown(PalisadeServer failed, Step step) {
    after(
        0,
        () -> {
          if (running != null && running.server() == failed) {
            running = null;
            show(null);
            known = failed.node().replica().membership();
            step.run();
          }
        });
  }

  private void after(long seconds, Step step) {
    var _ = repairer.schedule(() -> take(step), seconds, TimeUnit.SECONDS);
  }

  /** A lack of space leads to a pause, and any other failure ends the node. */
  private synchronized void take(Step step) {
    if (isStopped) {
      return;
    }
    try {
      step.run();
    } catch (IOException | RuntimeException e) {
      if (FullDisk.reasonOf(e) instanceof String reason) {
        pause(reason);
      } else {
        ended.completeExceptionally(e);
      }
    }
  }

  /**
   * Flushes an intact state, so that the log need not fetch its entries from other nodes. Leaves a
   * damaged state as a crash would.
   */
  private void repair(PalisadeServer server, RocksState state, Damage damage) throws IOException {
    if (damage.isOfState()) {
      abandon(server, state);
    } else {
      try (state) {
        server.close();
      }
    }
    prepareRepair(damage);
    startNode();
  }

  private static void abandon(PalisadeServer server, RocksState state) throws IOException {
    try {
      server.abandon();
    } finally {
      state.abandon();
    }
  }

  /** Its ports close, so that clients and peers turn to the other nodes at once. */
  private void abandonAndPause(PalisadeServer server, RocksState state, String reason)
      throws IOException {
    abandon(server, state);
    pause(reason);
  }

  private void pause(String reason) {
    long now = System.nanoTime();
    long doubled = now - pausedNanos < WITHIN_NANOS ? 2 * pauseSeconds : 0;
    pauseSeconds = Math.clamp(doubled, 1, LONGEST_PAUSE_SECONDS);
    pausedNanos = now;
    try {
      FullDisk disk = new FullDisk(config.folder().log(), config.storage().segmentBytes());
      fullDisk = disk;
      LOG.error(
          "the disk is full, so this node pauses; free some space, until {} has {} MiB: {}",
          config.data(),
          Math.ceilDiv(disk.wantedBytes(), 1 << 20),
          reason);
      after(pauseSeconds, () -> resumeWithRoom(disk));
    } catch (IOException e) {
      ended.completeExceptionally(e);
    }
  }

  private void resumeWithRoom(FullDisk disk) throws IOException {
    if (!disk.hasRoom()) {
      after(1, () -> resumeWithRoom(disk));
      return;
    }
    LOG.info("the disk has room again; resuming");
    fullDisk = null;
    disk.close();
    startNode();
  }

  /**
   * The configuration in force, as far as this node knows. The one from the settings is the last
   * resort.
   */
  private Membership configuration() throws IOException {
    Membership last = known;
    if (last != null) {
      return last;
    }
    Path log = config.folder().log();
    Optional<Membership> logged =
        Files.isDirectory(log) ? LoggedMembership.latest(new ReadOnlyDisk(log)) : Optional.empty();
    return logged
        .or(() -> LastMembership.in(stateFolder))
        .orElseGet(config.cluster()::initialMembership);
  }

  private void prepareRepair(Damage damage) throws IOException {
    if (configuration().isOnlyVoter(config.self())) {
      throw new NodeFailedException(
          damage.message()
              + "; this node is the only voter of its cluster, so no other node can supply the lost"
              + " data; its files are unchanged: read them with palisade inspect, recover what they"
              + " contain with palisade recover, or restore a backup into a new cluster");
    }
    long now = System.nanoTime();
    repairs.add(now);
    repairs.removeIf(at -> now - at > WITHIN_NANOS);
    if (repairs.size() > MOST_REPAIRS) {
      throw new NodeFailedException(
          damage.message()
              + "; found %d times within %d minutes: replace the disk, and this node with a new one"
                  .formatted(repairs.size(), TimeUnit.NANOSECONDS.toMinutes(WITHIN_NANOS)));
    }
    if (damage.isOfState()) {
      LOG.atWarn().log("dropping the damaged state and rebuilding it: {}", damage.message());
      RocksState.quarantine(stateFolder);
    } else {
      LOG.atWarn().log("restarting without the damaged part of the log: {}", damage.message());
    }
  }
}
