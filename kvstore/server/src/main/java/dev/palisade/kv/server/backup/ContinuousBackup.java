package dev.palisade.kv.server.backup;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.rollback.ReplicaPast;
import dev.palisade.kv.backup.rollback.RollbackCheck;
import dev.palisade.kv.backup.ship.Keeper;
import dev.palisade.kv.backup.ship.LagWatch;
import dev.palisade.kv.backup.ship.Policy;
import dev.palisade.kv.backup.ship.ReplicaSource;
import dev.palisade.kv.backup.ship.Restorable;
import dev.palisade.kv.backup.ship.Source;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.CheckFile;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.backup.targets.NoteFile;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.server.config.BackupSettings;
import dev.palisade.kv.server.config.SavedText;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.proto.kv.BackupState;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Turn;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.log.RosterFile;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.runtime.ReadOnlyDisk;
import dev.palisade.raft.runtime.SystemTime;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each actor of the backup on a thread of its own, and says how it fares. Thread-safe. */
public final class ContinuousBackup {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.backup");

  /** A stopping node waits a moment for the last entries to be sent. */
  private static final Job SHIPPER = actor("backup", 5_000);

  private static final Job KEEPER = actor("backup-keeper", 0);
  private static final Job LAG = actor("backup-lag", 0);

  private static final Job LOOK = actor("backup-look", 0);

  /** A rehearsal closes its database at its next pause, unless it waits for the target. */
  private static final Job REHEARSAL = actor("backup-rehearsal", 200);

  private static final Job WARM_UP = Job.queue("backup-warm-up", 1, REPORT).atStop(Stop.finish(0));

  private static final int SNAPSHOTS_OF_A_BASE = 4;

  private record Actors(Keeper keeper, LagWatch lag, Optional<Rehearsals> rehearsals) {}

  private record Workers(
      Worker shipper, Worker keeper, Worker lag, Worker look, Worker rehearsal, Worker warmUp) {}

  private final ServerConfig config;
  private final BackupSettings settings;
  private final @Nullable BackupKey key;
  private final ArchiveTarget target;
  private final long startedMillis = System.currentTimeMillis();
  private final Workers workers;
  private final ReplicaPast.Found found;
  private volatile @Nullable Actors actors;
  private volatile @Nullable RollbackNotices notices;
  private final Map<Turn, String> crashes = new ConcurrentHashMap<>();
  private BackupState logged = BackupState.getDefaultInstance();
  private volatile boolean isClosing;

  /**
   * Checks the key and that there are credentials, but does not use the target yet. The replica
   * starts afterwards, with {@link RollbackCheck#AT_START}.
   */
  public ContinuousBackup(
      Jobs jobs, ServerConfig config, BackupSettings settings, KvStateMachine state)
      throws IOException {
    Path log = config.folder().log();
    boolean hasRun = !Files.isDirectory(log) || RosterFile.exists(new ReadOnlyDisk(log));
    found = ReplicaPast.Found.in(state, hasRun);
    this.config = config;
    this.settings = settings;
    key = settings.keyFile() == null ? null : readKey(settings.keyFile());
    target = ArchiveTarget.open(settings.target(), System.getenv(), settings.isInsecure(), jobs);
    Worker shipper = jobs.start(SHIPPER);
    jobs.atStop(() -> shipper.execute(this::finish));
    workers =
        new Workers(
            shipper,
            jobs.start(KEEPER),
            jobs.start(LAG),
            jobs.start(LOOK),
            jobs.start(REHEARSAL),
            jobs.start(WARM_UP));
    jobs.atStop(() -> isClosing = true);
  }

  /** No target may end a node, and an interrupt would close the log's files. */
  private static Job actor(String name, long stopMillis) {
    return Job.periodic(name, 100, REPORT).atStop(Stop.finish(stopMillis));
  }

  static BackupKey readKey(Path file) throws IOException {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new IOException("backup-key-file " + file + " is not a file that this node may read");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] text = SavedText.decode(in.readNBytes(1_024)).getBytes(StandardCharsets.UTF_8);
      return BackupKey.read(new ByteArrayInputStream(text), "backup-key-file " + file);
    }
  }

  /**
   * @param space says whether the disk can hold a backlog and a rehearsal
   */
  public void start(
      Replica<?> replica, NodeStorage storage, Supplier<KvStateMachine> state, Space space) {
    replica
        .snapshotter()
        .keepForArchive(
            () -> space.hasRoomForBacklog() ? neededFrom() : Long.MAX_VALUE,
            settings.backlogBytes());
    Source source =
        new ReplicaSource(
            replica, storage.snapshots(), state, snapshot -> hold(storage.storage(), snapshot));
    Rehearsals.Live live =
        new Rehearsals.Live(config.data(), replica, state, space, () -> isClosing);
    repeat(workers.shipper, () -> ship(source, live));
    guard(replica, state);
  }

  private void guard(Replica<?> replica, Supplier<KvStateMachine> state) {
    Path note = config.data().resolve("archive-check");
    RollbackCheck check =
        new RollbackCheck(
            new ReplicaPast(replica, state, found),
            identity -> ClusterArchive.of(target, config.clusterId(), identity, key),
            new SystemTime(),
            new CheckFile(
                note, "%x-%x".formatted(config.clusterId(), settings.target().hashCode())),
            replica::restrain);
    RollbackNotices told = new RollbackNotices(check, config, settings.target(), note);
    notices = told;
    repeat(
        workers.look,
        () -> {
          check.look();
          return false;
        });
    repeat(
        workers.lag,
        () -> {
          check.tick();
          told.log();
          if (actors instanceof Actors running) {
            running.lag.runOnce();
          }
          return false;
        });
  }

  private static Optional<Source.Held> hold(StateStorage storage, Snapshot snapshot) {
    Optional<ByteBuffer> bytes = storage.manifest(snapshot.reference());
    if (bytes.isEmpty()) {
      return Optional.empty();
    }
    try {
      SnapshotManifest manifest = SnapshotManifest.decode(bytes.get());
      StateStorage.Pin pin = storage.pin(snapshot.reference());
      return Optional.of(
          new Source.Held(
              snapshot, manifest.state().hlc(), bytes.get(), manifest.parts(), pin::close));
    } catch (IOException e) {
      throw new UncheckedIOException(e); // This process has just encoded it.
    }
  }

  private long neededFrom() {
    Actors now = actors;
    return now == null ? 0 : now.keeper.neededFrom();
  }

  /** The other actors begin once the state knows the identity of its cluster. */
  private boolean ship(Source source, Rehearsals.Live live) {
    if (actors instanceof Actors running) {
      return running.keeper.shipper().runOnce();
    }
    long identity = live.state().get().lineage().identity();
    if (identity == 0) {
      return false;
    }
    Actors own = actorsOf(source, live, identity);
    actors = own;
    own.rehearsals.ifPresent(each -> repeat(workers.rehearsal, each::runOnce));
    repeat(workers.keeper, own.keeper::runOnce);
    return true;
  }

  private void finish() {
    try (target) {
      if (actors instanceof Actors running) {
        running.keeper.shipper().finish();
        workers.keeper.endsWithin(Stop.FOREVER);
      }
    } catch (IOException | RuntimeException e) {
      LOG.info("this node could not send its last entries: {}", e.getMessage());
    }
  }

  private Actors actorsOf(Source source, Rehearsals.Live live, long identity) {
    TimeSource time = new SystemTime();
    Policy policy =
        new Policy(
            1_000 * settings.keepSeconds(),
            SNAPSHOTS_OF_A_BASE * config.storage().snapshots().logBytes(),
            Policy.INSPECT_MILLIS,
            1_000 * settings.checkSeconds());
    String name = "%x-%x-%x".formatted(config.clusterId(), identity, settings.target().hashCode());
    ClusterArchive archive = ClusterArchive.of(target, config.clusterId(), identity, key);
    workers.warmUp.execute(archive::warmUp);
    Keeper keeper =
        new Keeper(
            source,
            archive,
            time,
            policy,
            new NoteFile(config.data().resolve("archive-seen"), name));
    return new Actors(
        keeper,
        new LagWatch(source, keeper, time, policy),
        settings.rehearseSeconds() == 0
            ? Optional.empty()
            : Optional.of(new Rehearsals(live, archive, keeper, settings.rehearseSeconds())));
  }

  private void repeat(Worker worker, Turn turn) {
    worker.repeat(() -> !isClosing && run(turn));
  }

  /** A turn that fails is also a problem in the state of the backup. */
  private boolean run(Turn turn) throws Exception {
    try {
      boolean hasMore = turn.run();
      crashes.remove(turn);
      return hasMore;
    } catch (IOException | RuntimeException e) {
      crashes.put(turn, e.toString());
      throw e;
    } finally {
      logChanges();
    }
  }

  private synchronized void logChanges() {
    BackupState now = stateOfArchive();
    if (isClosing) {
      return;
    }
    if (!now.getProblem().isEmpty() && logged.getProblem().isEmpty()) {
      LOG.warn("the continuous backup fails: {}", now.getProblem());
    }
    for (String warning : now.getWarningsList()) {
      if (!logged.getWarningsList().contains(warning)) {
        LOG.warn("the continuous backup is at risk: {}", warning);
      }
    }
    if (now.getRepairs() > logged.getRepairs()) {
      LOG.info("the archive is repaired");
    }
    if (isWell(now) && !isWell(logged)) {
      LOG.info("the continuous backup works again");
    }
    logged = now;
  }

  private static boolean isWell(BackupState state) {
    return state.getProblem().isEmpty() && state.getWarningsCount() == 0;
  }

  public BackupState state() {
    return notices instanceof RollbackNotices told
        ? stateOfArchive().toBuilder().addAllWarnings(told.warnings()).build()
        : stateOfArchive();
  }

  private BackupState stateOfArchive() {
    Actors now = actors;
    BackupState.Builder state = BackupState.newBuilder();
    if (now == null) {
      return state.setAgeMillis(Math.max(0, System.currentTimeMillis() - startedMillis)).build();
    }
    Restorable restorable = now.keeper.restorable();
    state.addAllWarnings(now.keeper.warnings());
    now.lag.warning().ifPresent(state::addWarnings);
    now.rehearsals.map(Rehearsals::state).ifPresent(state::setRehearsal);
    return state
        .setRestorableHlc(restorable.hlc())
        .setRestorableFromHlc(restorable.fromHlc())
        .setAgeMillis(now.lag.ageMillis(restorable))
        .setProblem(crashes.values().stream().findAny().orElseGet(now.keeper::problem))
        .setRepairs(now.keeper.repairs())
        .build();
  }
}
