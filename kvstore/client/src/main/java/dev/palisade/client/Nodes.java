package dev.palisade.client;

import static dev.palisade.client.internal.engine.Call.Kind.MUTATION;
import static dev.palisade.client.internal.engine.Call.Kind.REPEATABLE;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.client.internal.transport.Channels;
import dev.palisade.proto.kv.ChangeMembershipResponse;
import dev.palisade.proto.kv.ClientsRequest;
import dev.palisade.proto.kv.ClientsResponse;
import dev.palisade.proto.kv.CollectRequest;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.FollowRequest;
import dev.palisade.proto.kv.FollowResponse;
import dev.palisade.proto.kv.HoldersRequest;
import dev.palisade.proto.kv.HoldersResponse;
import dev.palisade.proto.kv.LoadRequest;
import dev.palisade.proto.kv.LoadResponse;
import dev.palisade.proto.kv.NodeEvent;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.OpenConsoleRequest;
import dev.palisade.proto.kv.OpenConsoleResponse;
import dev.palisade.proto.kv.PrefixesRequest;
import dev.palisade.proto.kv.PrefixesResponse;
import dev.palisade.proto.kv.SaveSnapshotRequest;
import dev.palisade.proto.kv.SnapshotsGrpc;
import dev.palisade.proto.kv.StateHashRequest;
import dev.palisade.proto.kv.StateHashResponse;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.proto.kv.TakeSnapshotRequest;
import dev.palisade.proto.kv.TakeSnapshotResponse;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.proto.kv.TransferLeadershipResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Calls to one chosen node, for operators. They do not look for the leader and are tried once.
 * Thread-safe.
 */
public final class Nodes {
  /** A node that is in trouble may be slow to say so. */
  private static final long DEBUG_SECONDS = 30;

  private final Channels channels;
  private final Calls calls;

  Nodes(Channels channels, Calls calls) {
    this.channels = channels;
    this.calls = calls;
  }

  /**
   * The status of a node in any role.
   *
   * @param endpoint host:port or URL for clients; need not be one of the client's
   */
  public NodeStatus status(String endpoint) {
    return calls.await(statusAsync(endpoint), "status", REPEATABLE);
  }

  public CompletableFuture<NodeStatus> statusAsync(String endpoint) {
    Answer<StatusResponse, NodeStatus> answer =
        new Answer<>("status", endpoint, REPEATABLE, NodeStatus::new);
    stub(endpoint).status(StatusRequest.getDefaultInstance(), answer);
    return answer.future;
  }

  /** The terms of the entries that a node has applied. */
  public Terms terms(String endpoint) {
    Answer<StatusResponse, Terms> answer =
        new Answer<>("status", endpoint, REPEATABLE, Nodes::termsOf);
    stub(endpoint).status(StatusRequest.newBuilder().setWithTermStarts(true).build(), answer);
    return calls.await(answer.future, "status", REPEATABLE);
  }

  private static Terms termsOf(StatusResponse status) {
    return new Terms(
        status.getTermStartsList().stream()
            .map(
                start ->
                    new Terms.Start(start.getTerm(), start.getIndex(), new Hlc(start.getHlc())))
            .toList(),
        status.getAppliedIndex());
  }

  /** The hash of a node's state, which the node updates with each write. */
  public StateHash stateHash(String endpoint) {
    return stateHash(endpoint, 0);
  }

  /**
   * The hash of a node's state once it has applied at least this index; waits up to the timeout.
   */
  public StateHash stateHash(String endpoint, long atLeastIndex) {
    return calls.await(stateHashAsync(endpoint, atLeastIndex), "state hash", REPEATABLE);
  }

  public CompletableFuture<StateHash> stateHashAsync(String endpoint, long atLeastIndex) {
    return stateHash(endpoint, StateHashRequest.newBuilder().setAtLeastIndex(atLeastIndex).build());
  }

  /**
   * The hash of a node's state, recomputed from every stored pair. This is slow. It checks the hash
   * that the node updates with each write.
   */
  public StateHash recomputedStateHash(String endpoint) {
    return calls.await(
        stateHash(endpoint, StateHashRequest.newBuilder().setRecompute(true).build()),
        "state hash",
        REPEATABLE);
  }

  private CompletableFuture<StateHash> stateHash(String endpoint, StateHashRequest request) {
    Answer<StateHashResponse, StateHash> answer =
        new Answer<>(
            "state hash",
            endpoint,
            REPEATABLE,
            response ->
                new StateHash(
                    response.getAppliedIndex(),
                    response.getRevision(),
                    Bytes.of(response.getHash()),
                    Bytes.of(response.getContentHash())));
    stub(endpoint).stateHash(request, answer);
    return answer.future;
  }

  /**
   * Asks the leader to transfer leadership.
   *
   * @param to a voter; 0 for the one whose log is most complete
   * @throws NotLeaderException if the node does not lead; the exception may name the leader
   * @throws UnknownOutcomeException if the other node has not taken over in time; it still may
   */
  public ClusterLeader transferLeadership(String endpoint, int to) {
    return calls.await(transferLeadershipAsync(endpoint, to), "leadership transfer", MUTATION);
  }

  public CompletableFuture<ClusterLeader> transferLeadershipAsync(String endpoint, int to) {
    Answer<TransferLeadershipResponse, ClusterLeader> answer =
        new Answer<>(
            "leadership transfer",
            endpoint,
            MUTATION,
            response -> new ClusterLeader(response.getLeader(), response.getTerm()));
    stub(endpoint)
        .withInterceptors(answer.call.tracer())
        .transferLeadership(TransferLeadershipRequest.newBuilder().setTo(to).build(), answer);
    return answer.future;
  }

  /**
   * Asks the leader to change the membership; returns when the change is committed.
   *
   * @return all members afterwards
   * @throws NotLeaderException if the node does not lead; the exception may name the leader
   * @throws ChangeRefusedException if the leader refuses the change
   * @throws UnknownOutcomeException if the leader stepped down or the connection broke meanwhile;
   *     check the members
   */
  public List<NodeStatus.Member> changeMembership(String endpoint, MembershipChange change) {
    return calls.await(changeMembershipAsync(endpoint, change), "membership change", MUTATION);
  }

  public CompletableFuture<List<NodeStatus.Member>> changeMembershipAsync(
      String endpoint, MembershipChange change) {
    Answer<ChangeMembershipResponse, List<NodeStatus.Member>> answer =
        new Answer<>(
            "membership change",
            endpoint,
            MUTATION,
            response -> NodeStatus.members(response.getMembersList()));
    stub(endpoint)
        .withInterceptors(answer.call.tracer())
        .changeMembership(change.request(), answer);
    return answer.future;
  }

  /**
   * Makes a node in any role take a snapshot of its state now, so that it can drop the log before
   * it. A large state may take minutes.
   *
   * @throws TimedOutException if there was no answer in time; the node may still take the snapshot
   */
  public TakenSnapshot takeSnapshot(String endpoint) {
    return calls.await(takeSnapshotAsync(endpoint), "snapshot", REPEATABLE);
  }

  public CompletableFuture<TakenSnapshot> takeSnapshotAsync(String endpoint) {
    Answer<TakeSnapshotResponse, TakenSnapshot> answer =
        new Answer<>(
            "snapshot",
            endpoint,
            REPEATABLE,
            response ->
                new TakenSnapshot(
                    response.getIndex(),
                    response.getTerm(),
                    response.getBytes(),
                    Duration.ofMillis(response.getMillis())));
    SnapshotsGrpc.newStub(channel(endpoint))
        .withDeadlineAfter(calls.defaultTimeout().toNanos(), TimeUnit.NANOSECONDS)
        .take(TakeSnapshotRequest.getDefaultInstance(), answer);
    return answer.future;
  }

  /**
   * Makes a node take a snapshot of its state and send it, for a backup. Returns when the node has
   * begun to send. {@code palisade snapshot save} writes it to a file.
   *
   * @param stale accept the state of a node that does not lead; the latest writes may be missing
   * @throws NotLeaderException if the node does not lead and this was not accepted
   * @throws TimedOutException if the node sends nothing for 30 seconds
   */
  public SnapshotReader saveSnapshot(String endpoint, boolean stale) {
    calls.requireOtherThread("snapshot");
    SnapshotReader reader = new SnapshotReader(callTo("snapshot", endpoint, REPEATABLE));
    SnapshotsGrpc.newStub(channel(endpoint))
        .save(SaveSnapshotRequest.newBuilder().setStale(stale).build(), reader.incoming());
    reader.readHeader();
    return reader;
  }

  /**
   * The address of a node's console, for a browser; with a key if the console needs one.
   *
   * @throws NodeFailedException if the node has none, or does not answer
   */
  public String console(String endpoint) {
    Answer<OpenConsoleResponse, String> answer =
        new Answer<>("console", endpoint, REPEATABLE, this::addressOf);
    DiagnosticsGrpc.newStub(channel(endpoint))
        .withDeadlineAfter(calls.defaultTimeout().toNanos(), TimeUnit.NANOSECONDS)
        .openConsole(OpenConsoleRequest.getDefaultInstance(), answer);
    return calls.await(answer.future, "console", REPEATABLE);
  }

  /**
   * What a node knows about itself, for people who look for a fault: log lines, events, metrics,
   * status, settings without secrets, threads, and its flight recording; at most 8 MiB. Waits for
   * up to 30 seconds.
   *
   * @throws OverloadedException if the node has answered such a call within the last five seconds
   */
  public DebugFiles debugFiles(String endpoint) {
    DebugFiles.Incoming answer =
        new DebugFiles.Incoming(callTo("debug files", endpoint, REPEATABLE));
    DiagnosticsGrpc.newStub(channel(endpoint))
        .withDeadlineAfter(DEBUG_SECONDS, TimeUnit.SECONDS)
        .collect(CollectRequest.getDefaultInstance(), answer);
    return calls.await(answer.future, "debug files", REPEATABLE);
  }

  /**
   * The next page of the events that a node remembers: refused and slow calls, changes of its role,
   * failures and log lines.
   *
   * @param after the number of the last event that the caller has; 0 for none
   * @return the oldest first; empty if there is none after it
   */
  public List<NodeEvent> events(String endpoint, long after) {
    Answer<FollowResponse, List<NodeEvent>> answer =
        new Answer<>("events", endpoint, REPEATABLE, FollowResponse::getEventsList);
    try (Context.CancellableContext call = Context.current().withCancellation()) {
      call.run(
          () ->
              DiagnosticsGrpc.newStub(channel(endpoint))
                  .withDeadlineAfter(calls.defaultTimeout().toNanos(), TimeUnit.NANOSECONDS)
                  .follow(FollowRequest.newBuilder().setAfter(after).build(), answer));
      return calls.await(answer.future, "events", REPEATABLE);
    }
  }

  /** A sample of what a node's own clients have asked for lately. Needs the verb admin. */
  public CompletableFuture<LoadResponse> loadAsync(String endpoint) {
    return diagnose(
        "load", endpoint, (node, answer) -> node.load(LoadRequest.getDefaultInstance(), answer));
  }

  /** The most contended locks that a node knows, etcd's included. Needs the verb admin. */
  public CompletableFuture<HoldersResponse> holdersAsync(String endpoint) {
    return diagnose(
        "holders",
        endpoint,
        (node, answer) -> node.holders(HoldersRequest.getDefaultInstance(), answer));
  }

  /** Which of a node's clients renew these leases, and which it refused. Needs the verb admin. */
  public CompletableFuture<ClientsResponse> clientsAsync(String endpoint, List<Long> leases) {
    ClientsRequest request = ClientsRequest.newBuilder().addAllLeases(leases).build();
    return diagnose("clients", endpoint, (node, answer) -> node.clients(request, answer));
  }

  private <R> CompletableFuture<R> diagnose(
      String verb,
      String endpoint,
      BiConsumer<DiagnosticsGrpc.DiagnosticsStub, StreamObserver<R>> call) {
    Answer<R, R> answer = new Answer<>(verb, endpoint, REPEATABLE, response -> response);
    call.accept(
        DiagnosticsGrpc.newStub(channel(endpoint))
            .withDeadlineAfter(calls.defaultTimeout().toNanos(), TimeUnit.NANOSECONDS),
        answer);
    return answer.future;
  }

  /**
   * The keys, bytes, history and growth of a prefix and its children, as a node has them. While the
   * answer says that the node is still counting, call this again without {@code recount}.
   *
   * @param window how far growth looks back, from a second to an hour
   * @param recount whether the node must not reuse an earlier result
   */
  public PrefixesResponse prefixes(
      String endpoint, Bytes prefix, Duration window, boolean recount) {
    Answer<PrefixesResponse, PrefixesResponse> answer =
        new Answer<>("prefixes", endpoint, REPEATABLE, Function.identity());
    DiagnosticsGrpc.newStub(channel(endpoint))
        .withDeadlineAfter(DEBUG_SECONDS, TimeUnit.SECONDS)
        .prefixes(
            PrefixesRequest.newBuilder()
                .setPrefix(prefix.content())
                .setWindowSeconds(
                    (int) Math.max(1, Math.min(window.toSeconds(), Integer.MAX_VALUE)))
                .setRecount(recount)
                .build(),
            answer);
    return calls.await(answer.future, "prefixes", REPEATABLE);
  }

  /** The console has TLS if it needs a key, even if this client has reached a port without. */
  private String addressOf(OpenConsoleResponse opened) {
    String key = opened.getKey().isEmpty() ? "" : "?key=" + opened.getKey();
    return (channels.areEncrypted() || !key.isEmpty() ? "https://" : "http://")
        + opened.getEndpoint()
        + "/console/"
        + key;
  }

  private Channel channel(String endpoint) {
    return ClientInterceptors.intercept(
        channels.to(Endpoints.forClient(endpoint, channels.areEncrypted())),
        new WatchedNodeCalls(calls.watch()));
  }

  private NodeGrpc.NodeStub stub(String endpoint) {
    return NodeGrpc.newStub(channel(endpoint))
        .withDeadlineAfter(calls.defaultTimeout().toNanos(), TimeUnit.NANOSECONDS);
  }

  private NodeCall callTo(String verb, String endpoint, Call.Kind kind) {
    return new NodeCall(verb, endpoint, kind, channels.areEncrypted());
  }

  /** One answer, as a future. */
  private final class Answer<R, T> implements StreamObserver<R> {
    private final NodeCall call;
    private final Function<R, T> read;
    final CompletableFuture<T> future = new CompletableFuture<>();

    Answer(String verb, String endpoint, Call.Kind kind, Function<R, T> read) {
      this.call = callTo(verb, endpoint, kind);
      this.read = read;
    }

    @Override
    public void onNext(R response) {
      future.complete(read.apply(response));
    }

    @Override
    public void onError(Throwable failure) {
      future.completeExceptionally(call.failed(failure));
    }

    @Override
    public void onCompleted() {
      future.completeExceptionally(call.failed("ended without an answer"));
    }
  }
}
