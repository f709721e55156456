package dev.palisade.kv.server;

import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.ship.Shipper;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.server.config.BackupSettings;
import dev.palisade.kv.server.config.SavedText;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.proto.kv.BackupState;
import dev.palisade.raft.replica.Replica;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Shipper} on a thread of its own, and says how it fares. Thread-safe. */
final class ContinuousBackup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.backup");
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final Duration LAST_TURN = Duration.ofSeconds(5);

  /** A new leader fails until it has applied what its predecessor sent. */
  private static final int QUIET_FAILURES = 3;

  private static final int SNAPSHOTS_OF_A_BASE = 4;

  private final ServerConfig config;
  private final BackupSettings settings;
  private final @Nullable BackupKey key;
  private final ArchiveTarget target;
  private final long startedMillis = System.currentTimeMillis();
  private volatile @Nullable Thread thread;
  private volatile @Nullable Shipper shipper;
  private volatile String problem = "";
  private volatile boolean isClosing;

  /** Checks the key and that there are credentials, but does not use the target yet. */
  ContinuousBackup(ServerConfig config, BackupSettings settings) throws IOException {
    this.config = config;
    this.settings = settings;
    key = settings.keyFile() == null ? null : readKey(settings.keyFile());
    target = ArchiveTarget.open(settings.target(), System.getenv());
  }

  private static BackupKey readKey(Path file) throws IOException {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new IOException("backup-key-file " + file + " is not a file that this node may read");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] text = SavedText.decode(in.readNBytes(1_024)).getBytes(StandardCharsets.UTF_8);
      return BackupKey.read(new ByteArrayInputStream(text), "backup-key-file " + file);
    }
  }

  /**
   * @param identity of the cluster; 0 until it has one
   * @param hasRoom whether the disk can hold a backlog
   */
  void start(
      Replica<?> replica, NodeStorage state, LongSupplier identity, BooleanSupplier hasRoom) {
    replica
        .snapshotter()
        .keepForArchive(
            () -> hasRoom.getAsBoolean() ? neededFrom() : Long.MAX_VALUE, settings.backlogBytes());
    thread = Thread.ofPlatform().daemon().name("backup").start(() -> run(replica, state, identity));
  }

  private long neededFrom() {
    Shipper now = shipper;
    return now == null ? 0 : now.neededFrom();
  }

  private void run(Replica<?> replica, NodeStorage state, LongSupplier identity) {
    try (target) {
      while (identity.getAsLong() == 0) {
        if (isClosing) {
          return;
        }
        LockSupport.parkNanos(TURN_NANOS);
      }
      Shipper own =
          new Shipper(
              replica,
              state.snapshots(),
              new ShippedState(state.storage()),
              ClusterArchive.of(target, config.clusterId(), identity.getAsLong(), key),
              new Shipper.Options(
                  1_000 * settings.keepSeconds(),
                  SNAPSHOTS_OF_A_BASE * config.snapshots().logBytes()));
      shipper = own;
      ship(own);
      own.finish();
    } catch (IOException | RuntimeException e) {
      LOG.info("this node could not send its last entries: {}", e.getMessage());
    }
  }

  private void ship(Shipper own) {
    for (int failures = 0; !isClosing; ) {
      try {
        boolean hasMore = own.runOnce(System.nanoTime());
        if (!problem.isEmpty()) {
          LOG.info("the continuous backup works again");
        }
        problem = "";
        failures = 0;
        LockSupport.parkNanos(hasMore ? 0 : TURN_NANOS);
      } catch (IOException | RuntimeException e) { // No target may end a node.
        if (++failures > QUIET_FAILURES) {
          fails(e.getClass() == IOException.class ? String.valueOf(e.getMessage()) : e.toString());
        }
        LockSupport.parkNanos(Math.min(failures, 4) * TURN_NANOS);
      }
    }
  }

  private void fails(String why) {
    if (problem.isEmpty()) {
      LOG.warn("the continuous backup fails: {}", why);
    }
    problem = why;
  }

  BackupState state() {
    Shipper now = shipper;
    long hlc = now == null ? 0 : now.restorableHlc();
    long since = hlc == 0 ? startedMillis : hlc >>> 16;
    return BackupState.newBuilder()
        .setRestorableHlc(hlc)
        .setAgeMillis(Math.max(0, System.currentTimeMillis() - since))
        .setProblem(problem)
        .build();
  }

  /** Waits a moment for the last entries to be sent. An interrupt would close the log's files. */
  @Override
  public void close() {
    isClosing = true;
    Thread running = thread;
    LockSupport.unpark(running);
    try {
      if (running != null && !running.join(LAST_TURN)) {
        LOG.info("stopping without waiting for the target of the continuous backup");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
