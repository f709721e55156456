package dev.palisade.kv.server.service;

import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.SaveSnapshotRequest;
import dev.palisade.proto.kv.SaveSnapshotResponse;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.kv.TakeSnapshotRequest;
import dev.palisade.proto.kv.TakeSnapshotResponse;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.Shares;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.replica.PendingRead;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.spi.SnapshotStore;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes snapshots of this node's state and sends them to operators. */
public final class SnapshotService extends SnapshotsGrpc.SnapshotsImplBase {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.snapshots");

  private static final int MOST_TAKES = 16;
  private static final int MOST_SAVES = 2;
  private static final long PATIENCE_MILLIS = 30_000;

  private final ServerConfig config;
  private final Replica<Outcome> replica;
  private final NodeStorage state;
  private final Leadership leadership;
  private final ClientLoop clients;
  private final Worker fileSender;
  private final Worker stateSender;

  /** By the network that the calls come from. */
  private final Shares<String> takes = new Shares<>(MOST_TAKES);

  /** The networks that save a snapshot now. */
  private final Set<String> saving = new HashSet<>();

  public SnapshotService(
      ServerConfig config,
      Replica<Outcome> replica,
      NodeStorage state,
      Leadership leadership,
      ClientLoop clients,
      Jobs jobs) {
    this.config = config;
    this.replica = replica;
    this.state = state;
    this.leadership = leadership;
    this.clients = clients;
    fileSender = jobs.start(SaveStream.FILES);
    stateSender = jobs.start(SaveStream.STATE);
    jobs.measure(this::queues);
  }

  @Override
  public void take(TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> caller) {
    LoopObserver<TakeSnapshotResponse> observer = new LoopObserver<>(caller, clients);
    String network = ClientConnection.current().network();
    if (!takes.take(network, 1)) {
      observer.refuse(
          WireErrors.overloaded(
              "%d calls are already waiting for a snapshot".formatted(takes.taken())));
      return;
    }
    long began = System.nanoTime();
    replica
        .snapshotter()
        .takeNow(
            snapshot -> {
              takes.giveBack(network, 1);
              long bytes = state.snapshotBytes(snapshot.reference());
              observer.answer(
                  TakeSnapshotResponse.newBuilder()
                      .setIndex(snapshot.index())
                      .setTerm(snapshot.lastIncluded().term())
                      .setBytes(bytes)
                      .setMillis((System.nanoTime() - began) / 1_000_000)
                      .build());
            });
  }

  @Override
  public void save(SaveSnapshotRequest request, StreamObserver<SaveSnapshotResponse> observer) {
    save(observer, SnapshotFormat.NATIVE, request.getStale());
  }

  /** Sends a snapshot in the messages of any API. */
  public <R> void save(StreamObserver<R> observer, SnapshotFormat<R> format, boolean mayBeStale) {
    if (begin(observer) instanceof SaveStream<R> stream) {
      Runnable take =
          () -> replica.snapshotter().takeNow(snapshot -> give(snapshot, format, stream));
      if (mayBeStale) {
        take.run();
      } else {
        replica.read(new Barrier(take, stream::refuse));
      }
    }
  }

  /**
   * Sends the state as an encoder writes it. Without a quorum that is this node's own state, as in
   * etcd: installers recover a cluster from it.
   */
  public <R> void save(StreamObserver<R> observer, StateEncoder<R> encoder) {
    if (begin(observer) instanceof SaveStream<R> stream) {
      Runnable start = () -> stream.start(stateSender, state.storage().store().snapshot(), encoder);
      Runnable startStale =
          () -> {
            LOG.warn("saving a snapshot without a quorum; it may lack the latest writes");
            start.run();
          };
      replica.read(
          new Barrier(start, _ -> replica.readLocal(new Barrier(startStale, stream::refuse))));
    }
  }

  /** Null if the call was refused. */
  private <R> @Nullable SaveStream<R> begin(StreamObserver<R> observer) {
    String network = ClientConnection.current().network();
    if (!beginSave(network)) {
      observer.onError(
          ErrorStatus.of(
              WireErrors.overloaded(
                  "this node sends %d snapshots at once, and one to each address; try again later"
                      .formatted(MOST_SAVES))));
      return null;
    }
    return new SaveStream<>(
        (ServerCallStreamObserver<R>) observer, clients, PATIENCE_MILLIS, () -> endSave(network));
  }

  /** The calls that wait for a snapshot, and those that save one. */
  private List<QueueUse> queues() {
    synchronized (saving) {
      return List.of(
          new QueueUse("snapshot_takes", takes.taken(), MOST_TAKES),
          new QueueUse("snapshot_saves", saving.size(), MOST_SAVES));
    }
  }

  private boolean beginSave(String network) {
    synchronized (saving) {
      return saving.size() < MOST_SAVES && saving.add(network);
    }
  }

  private void endSave(String network) {
    synchronized (saving) {
      saving.remove(network);
    }
  }

  /**
   * This runs on the turn that took the snapshot, so that it is pinned before it can be deleted.
   */
  private <R> void give(Snapshot snapshot, SnapshotFormat<R> format, SaveStream<R> stream) {
    StateStorage.Pin pin = state.storage().pin(snapshot.reference());
    SnapshotStore snapshots = state.snapshots();
    stream.start(
        fileSender,
        new SaveStream.Source(config, snapshot.reference(), state.storage(), snapshots),
        format,
        pin);
  }

  /** A read that starts a save on the applying thread. */
  private final class Barrier implements PendingRead {
    private final Runnable start;
    private final Consumer<Error> failed;
    private final long deadlineNanos = System.nanoTime() + ObserverRead.PATIENCE_NANOS;

    Barrier(Runnable start, Consumer<Error> failed) {
      this.start = start;
      this.failed = failed;
    }

    @Override
    public long deadlineNanos() {
      return deadlineNanos;
    }

    @Override
    public boolean acceptsFollower() {
      return true;
    }

    @Override
    public void ready() {
      start.run();
    }

    @Override
    public void refused(Refusal reason) {
      failed.accept(leadership.refusal(System.nanoTime()));
    }

    @Override
    public void expired() {
      failed.accept(WireErrors.noQuorum("no majority answered in time", Error.Outcome.REFUSED));
    }
  }
}
