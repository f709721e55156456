package dev.palisade.system.disk;

import static dev.palisade.system.disk.ScriptedLeader.TERM;

import dev.palisade.kv.rocks.RocksState;
import dev.palisade.kv.rocks.StoreSizes;
import dev.palisade.kv.state.RestorableStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.core.CoreConfig;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.WalOptions;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.log.format.LogIdentity;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.ReplicaParts;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import dev.palisade.raft.replica.spi.ReplicaListener;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.Transport;
import dev.palisade.raft.runtime.FileDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A real replica on its real log and RocksDB. The caller's thread runs the turns of its actors, and
 * plays its leader. It can start again after {@link #abandon}.
 */
final class SteppedFollower implements Transport, TimeSource {
  private static final int SEGMENT_BYTES = 64 << 10;
  private static final StoreSizes SIZES = new StoreSizes(640 << 10, 1 << 20);
  private static final int WIDE_KEYS = 50;
  private static final long TURN_NANOS = 5_000_000;

  private final Path folder;
  private final ScriptedLeader leader;
  private final ArrayDeque<SnapshotMessage.Question> questions = new ArrayDeque<>();
  private @Nullable RocksState state;
  private @Nullable RestorableStateMachine machine;
  private @Nullable FileDisk disk;
  private @Nullable Wal wal;
  private @Nullable Replica<Outcome> replica;
  private long nowNanos;
  private long acknowledgedIndex;

  SteppedFollower(Path folder, ScriptedLeader leader) {
    this.folder = folder;
    this.leader = leader;
  }

  /** After a failure, {@link #abandon} closes what it has opened. */
  void start() throws IOException {
    questions.clear();
    state = RocksState.open(folder.resolve("state"), SIZES, Jobs.withoutNode());
    machine = new RestorableStateMachine(state, new StateSizes(1 << 20, 0, WIDE_KEYS));
    disk = FileDisk.open(folder.resolve("log"));
    LogIdentity identity = new LogIdentity(1, ScriptedLeader.FOLLOWER);
    wal = Wal.open(disk, new WalOptions(identity, SEGMENT_BYTES, 0, nowNanos));
    Runnable none = () -> {};
    replica =
        new Replica<>(
            new ReplicaParts<>(
                CoreConfig.ofDefaults(ScriptedLeader.FOLLOWER, Replica.NO_OP_STORED_BYTES),
                ScriptedLeader.MEMBERS,
                wal,
                machine,
                state,
                new SnapshotOptions(1L << 30, 0, 1 << 20),
                0,
                FeatureLevel.newest(),
                this,
                this,
                new Replica.Signals(none, none, none, none),
                new ReplicaListener() {},
                500,
                1));
    replica.start();
  }

  /** Gets the leader's entries after the first index, and learns that they are committed. */
  void append(long after, long through) throws IOException {
    EntryBatch entries = leader.entries(after, through);
    deliver(new Message.Append(TERM, ScriptedLeader.idAt(after), entries.ids(), through), entries);
  }

  /** Gets the heartbeat of a leader that has its acknowledgement of this committed entry. */
  void heartbeat(long acknowledged) throws IOException {
    EntryId entry = ScriptedLeader.idAt(acknowledged);
    deliver(new Message.Heartbeat(TERM, acknowledged, 1, entry, entry), EntryBatch.none(1));
  }

  void installSnapshot() throws IOException {
    deliver(new Message.InstallSnapshot(TERM, leader.snapshot()), EntryBatch.none(1));
  }

  void takeSnapshot() throws IOException {
    Objects.requireNonNull(replica).snapshotter().takeNow(_ -> {});
    settle();
  }

  private void deliver(Message message, EntryBatch entries) throws IOException {
    Objects.requireNonNull(replica).receive(ScriptedLeader.ID, message, entries);
    settle();
  }

  /** A follower puts some work off for a moment, so one idle turn is not the end. */
  private void settle() throws IOException {
    Replica<Outcome> running = Objects.requireNonNull(replica);
    for (int idle = 0; idle < 3; nowNanos += TURN_NANOS) {
      if (questions.poll() instanceof SnapshotMessage.Question question) {
        running.snapshotter().answered(ScriptedLeader.ID, leader.answer(question));
      }
      boolean hasWorked = running.runOnce();
      hasWorked |= running.logWriter().runOnce();
      hasWorked |= running.applier().runOnce();
      hasWorked |= running.snapshotter().runOnce();
      idle = hasWorked ? 0 : idle + 1;
    }
  }

  RocksState state() {
    return Objects.requireNonNull(state);
  }

  long appliedIndex() {
    return Objects.requireNonNull(machine).appliedIndex();
  }

  byte[] hashOfRows() {
    return Objects.requireNonNull(machine).machine().recomputeHash();
  }

  /** The highest index that it has ever reported as durable. */
  long acknowledgedIndex() {
    return acknowledgedIndex;
  }

  /** Closes the log and then the state, without a flush, as a node does that pauses. */
  void abandon() throws IOException {
    try (FileDisk _ = disk;
        Wal _ = wal) {
      disk = null;
      wal = null;
      replica = null;
    } finally {
      if (state != null) {
        state.abandon();
        state = null;
      }
    }
  }

  @Override
  public void send(NodeId to, Message message) {
    if (message instanceof Message.AppendReply reply) {
      acknowledgedIndex = Math.max(acknowledgedIndex, reply.durableIndex());
    }
  }

  @Override
  public void ask(NodeId to, SnapshotMessage.Question question) {
    questions.add(question);
  }

  @Override
  public long wallMillis() {
    return nowNanos / 1_000_000;
  }

  @Override
  public long monotonicNanos() {
    return nowNanos;
  }
}
