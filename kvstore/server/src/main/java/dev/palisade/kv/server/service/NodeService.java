package dev.palisade.kv.server.service;

import com.google.protobuf.ByteString;
import dev.palisade.kv.admin.Health;
import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.edge.forward.AdminRequests;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.edge.read.RangeReader.LongRead;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireMembers;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.eviction.Evictions;
import dev.palisade.kv.server.observe.RecentEvents;
import dev.palisade.kv.server.observe.ServerFigures;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.Progress;
import dev.palisade.kv.state.RestorableStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.forward.OperatorRequest;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.ChangeMembershipResponse;
import dev.palisade.proto.kv.ComparedStates;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.HealthCheck;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.PeerProgress;
import dev.palisade.proto.kv.StateHashRequest;
import dev.palisade.proto.kv.StateHashResponse;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.proto.kv.TransferLeadershipResponse;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Shares;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.snapshot.SentSnapshots;
import dev.palisade.raft.replica.spi.StateComparison;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** The status of this node in any role, and the actions of operators. */
public final class NodeService extends NodeGrpc.NodeImplBase {
  private static final long HASH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long HASH_POLL_MILLIS = 5;
  private static final int MOST_WAITING_HASHES = 256;

  private final ServerConfig config;
  private final Replica<Outcome> replica;
  private final RestorableStateMachine state;
  private final Leadership leadership;
  private final Worker timer;
  private final ClientLoop clients;
  private final LongReads longReads;

  /** By the network that the calls come from. */
  private final Shares<String> waitingHashes = new Shares<>(MOST_WAITING_HASHES);

  private final StatusCalls statusCalls;
  private final Semaphore recomputing = new Semaphore(1);
  private final String version;
  private final ServerFigures figures;
  private final AdminRequests adminRequests;
  private final Evictions evictions;
  private final long startedNanos = System.nanoTime();

  /** The running parts. */
  public record Helpers(
      Worker timer,
      ClientLoop clients,
      LongReads longReads,
      ServerFigures figures,
      AdminRequests adminRequests,
      Evictions evictions) {}

  public NodeService(
      ServerConfig config,
      Replica<Outcome> replica,
      RestorableStateMachine state,
      Leadership leadership,
      Helpers helpers) {
    this.config = config;
    this.replica = replica;
    this.state = state;
    statusCalls = new StatusCalls(state::machine);
    this.leadership = leadership;
    timer = helpers.timer();
    clients = helpers.clients();
    longReads = helpers.longReads();
    figures = helpers.figures();
    adminRequests = helpers.adminRequests();
    evictions = helpers.evictions();
    String implementation = NodeService.class.getPackage().getImplementationVersion();
    version = implementation == null ? "development" : implementation;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> caller) {
    if (statusCalls.add(new LoopObserver<>(caller, clients), request)) {
      // A client that misses an answer asks for this before it sends its next renewal.
      look(
          statusCalls::refuse,
          true,
          () ->
              statusCalls.answer(
                  () -> briefOf(replica.status(), replica.membership()).build(), this::statusNow));
    }
  }

  @Override
  public void stateHash(StateHashRequest request, StreamObserver<StateHashResponse> caller) {
    LoopObserver<StateHashResponse> observer = new LoopObserver<>(caller, clients);
    if (request.getAtLeastIndex() < 0) {
      observer.refuse(
          WireErrors.invalid(
              "invalid index %s; expected 0 to %d"
                  .formatted(Long.toUnsignedString(request.getAtLeastIndex()), Long.MAX_VALUE)));
      return;
    }
    Deadline deadline = Context.current().getDeadline();
    long waitNanos =
        deadline == null ? HASH_TIMEOUT_NANOS : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    String network = ClientConnection.current().network();
    if (!waitingHashes.take(network, 1)) {
      observer.refuse(
          WireErrors.overloaded(
              "%d calls are already waiting for a hash".formatted(waitingHashes.taken())));
      return;
    }
    hashWhenApplied(
        request, observer, System.nanoTime() + waitNanos, () -> waitingHashes.giveBack(network, 1));
  }

  /**
   * One at a time, since it reads every row. It runs on another thread than the applying one, on a
   * view of the current state.
   */
  private void recompute(LoopObserver<StateHashResponse> observer) {
    if (!recomputing.tryAcquire()) {
      observer.refuse(WireErrors.overloaded("another call is already recomputing the hash"));
      return;
    }
    StateHashResponse.Builder response = hashNow().toBuilder();
    longReads.runLong(
        new ClientConnection(null, System.nanoTime()),
        state.machine().view(),
        LongRead.of(
            view -> {
              byte[] hash = view.recomputeHash();
              recomputing.release();
              observer.answer(response.setHash(ByteString.copyFrom(hash)).build());
            },
            why -> {
              recomputing.release();
              observer.refuse(WireErrors.overloaded(why));
            }));
  }

  @Override
  public void transferLeadership(
      TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> caller) {
    operate(OperatorRequest.newBuilder().setTransfer(request), caller, OperatorAnswer::getTransfer);
  }

  @Override
  public void changeMembership(
      ChangeMembershipRequest request, StreamObserver<ChangeMembershipResponse> caller) {
    operate(OperatorRequest.newBuilder().setChange(request), caller, OperatorAnswer::getChange);
  }

  /** Has the leader take the action, whichever node that is. */
  private <T> void operate(
      OperatorRequest.Builder request,
      StreamObserver<T> caller,
      Function<OperatorAnswer, T> response) {
    LoopObserver<T> observer = new LoopObserver<>(caller, clients);
    adminRequests.run(
        request.build(),
        AccessGuard.shown(),
        OperationServices.remainingMillis(),
        answer -> {
          if (answer.hasError()) {
            observer.refuse(answer.getError());
          } else {
            observer.answer(response.apply(answer));
          }
        });
  }

  private void hashWhenApplied(
      StateHashRequest request,
      LoopObserver<StateHashResponse> observer,
      long deadlineNanos,
      Runnable waited) {
    if (observer.isCancelled()) {
      waited.run();
      return;
    }
    if (replica.applier().appliedIndex() >= request.getAtLeastIndex()) {
      waited.run();
      look(
          observer::refuse,
          false,
          () -> {
            if (request.getRecompute()) {
              recompute(observer);
            } else {
              observer.answer(hashNow());
            }
          });
    } else if (System.nanoTime() - deadlineNanos > 0) {
      waited.run();
      observer.refuse(
          WireErrors.deadline(
              "index %d was not applied in time; this node has applied %d"
                  .formatted(request.getAtLeastIndex(), replica.applier().appliedIndex()),
              Error.Outcome.REFUSED));
    } else {
      timer.schedule(
          () -> hashWhenApplied(request, observer, deadlineNanos, waited),
          HASH_POLL_MILLIS,
          TimeUnit.MILLISECONDS);
    }
  }

  private StateHashResponse hashNow() {
    KvStateMachine stateMachine = state.machine();
    byte[] hash = stateMachine.stateHash();
    return StateHashResponse.newBuilder()
        .setAppliedIndex(stateMachine.appliedIndex())
        .setRevision(stateMachine.revision())
        .setHash(ByteString.copyFrom(hash))
        .setContentHash(ByteString.copyFrom(stateMachine.contentHash()))
        .build();
  }

  private StatusResponse.Builder briefOf(Status status, Membership membership) {
    NodeId leader = status.leader();
    return StatusResponse.newBuilder()
        .setNode(config.self().value())
        .setRole(RecentEvents.nameOf(status.role()))
        .setTerm(status.term())
        .setLeader(leader == null ? 0 : leader.value())
        .addAllMembers(WireMembers.of(membership));
  }

  private StatusResponse statusNow() {
    Status status = replica.status();
    Membership membership = replica.membership();
    KvStateMachine stateMachine = state.machine();
    Progress progress = stateMachine.progress();
    NodeReadings readings = figures.readings();
    StatusResponse.Builder response =
        briefOf(status, membership)
            .setClusterId(config.clusterId())
            .setLastIndex(status.lastIndex())
            .setDurableIndex(status.durableIndex())
            .setOverwrittenEntries(status.overwrittenEntries())
            .setCommitIndex(Math.max(status.commitIndex(), progress.appliedIndex()))
            .setAppliedIndex(progress.appliedIndex())
            .setRevision(progress.revision())
            .setCompactedRevision(progress.compactedRevision())
            .setHlc(progress.lastHlc())
            .setCluster(stateMachine.lineage().identity())
            .setVersion(version)
            .setUptimeMillis((System.nanoTime() - startedNanos) / 1_000_000)
            .setStateHash(ByteString.copyFrom(progress.stateHash()))
            .setRepairing(replica.isRepairing())
            .setServesMetrics(config.listen().hasMetricsBesideNativeApi())
            .setAdminEndpoint(figures.adminEndpoint())
            .setHeadroom(figures.headroom())
            .setObserved(ObservedHealthWire.of(readings.node().health(), System.nanoTime()))
            .addAllChecks(
                Health.ready(readings).stream()
                    .map(
                        check ->
                            HealthCheck.newBuilder()
                                .setName(check.name())
                                .setPassed(check.passed())
                                .setDetail(check.detail())
                                .build())
                    .toList());
    leadership
        .leadsSinceNanos()
        .ifPresent(since -> response.setLeadingMillis((System.nanoTime() - since) / 1_000_000));
    figures.backup().ifPresent(response::setBackup);
    StateComparison compared = replica.lastComparison();
    if (compared != null && status.role() == RoleName.LEADER) {
      response.setCompared(wire(compared));
    }
    response
        .setJoint(membership.isJoint())
        .addAllEvictions(evictions.states())
        .setFeatureLevel(membership.featureLevel())
        .setSupportedFeatureLevel(FeatureLevel.newest())
        .addAllRetired(membership.retired().stream().map(NodeId::value).toList());
    status.peers().forEach(peer -> response.addPeers(progressOf(peer)));
    return response.build();
  }

  private PeerProgress.Builder progressOf(Status.Peer peer) {
    PeerProgress.Builder progress =
        PeerProgress.newBuilder()
            .setNode(peer.node().value())
            .setState(peer.progress())
            .setMatchIndex(peer.matchIndex())
            .setNextIndex(peer.nextIndex());
    if (peer.progress().equals("snapshotting")) {
      SentSnapshots.Progress fetch = replica.snapshotter().sent().of(peer.node());
      progress.setSnapshotBytes(fetch.allBytes()).setSentSnapshotBytes(fetch.sentBytes());
    }
    return progress;
  }

  private static ComparedStates wire(StateComparison compared) {
    return ComparedStates.newBuilder()
        .setIndex(compared.at().index())
        .addAllEqual(compared.equal().stream().map(NodeId::value).toList())
        .addAllDifferent(compared.different().stream().map(NodeId::value).toList())
        .addAllUnknown(compared.unknown().stream().map(NodeId::value).toList())
        .build();
  }

  /** Runs between two batches of the applier, or if it may overtake, also during a long entry. */
  private void look(Consumer<Error> refuse, boolean mayOvertake, Runnable looked) {
    replica.readForObserver(
        new ObserverRead(
            System.nanoTime() + ObserverRead.PATIENCE_NANOS,
            looked,
            () ->
                refuse.accept(
                    WireErrors.deadline("the state was busy for too long", Error.Outcome.REFUSED)),
            mayOvertake));
  }
}
