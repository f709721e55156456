package dev.palisade.kv.server.service;

import dev.palisade.kv.console.RecentFigures;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.server.observe.ConsoleKeys;
import dev.palisade.kv.server.observe.Diagnostics;
import dev.palisade.kv.server.observe.RecentEvents;
import dev.palisade.kv.server.observe.ServerFigures;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.proto.kv.ClientsRequest;
import dev.palisade.proto.kv.ClientsResponse;
import dev.palisade.proto.kv.CollectRequest;
import dev.palisade.proto.kv.CollectResponse;
import dev.palisade.proto.kv.DiagnosticsGrpc;
import dev.palisade.proto.kv.FollowRequest;
import dev.palisade.proto.kv.FollowResponse;
import dev.palisade.proto.kv.HoldersRequest;
import dev.palisade.proto.kv.HoldersResponse;
import dev.palisade.proto.kv.LoadRequest;
import dev.palisade.proto.kv.LoadResponse;
import dev.palisade.proto.kv.NodeEvent;
import dev.palisade.proto.kv.OpenConsoleRequest;
import dev.palisade.proto.kv.OpenConsoleResponse;
import dev.palisade.proto.kv.PrefixesRequest;
import dev.palisade.proto.kv.PrefixesResponse;
import dev.palisade.raft.Shares;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Tells operators what this node does now and did lately. */
public final class DiagnosticsService extends DiagnosticsGrpc.DiagnosticsImplBase {
  private static final int MOST_FOLLOWERS = 16;
  private static final int MOST_EVENTS = 200;
  private static final int MOST_WATCHES = 50;
  private static final long EVENTS_MILLIS = 100;
  private static final long FIGURES_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RecentEvents events;
  private final ServerFigures figures;
  private final RecentFigures earlier;
  private final ConsoleKeys keys;
  private final Worker timer;
  private final ClientLoop clients;
  private final DebugFilesCall debugFiles;
  private final ActivityCalls activity;
  private final PrefixesCall prefixes;

  /** By the network that the calls come from. */
  private final Shares<String> followers = new Shares<>(MOST_FOLLOWERS);

  public DiagnosticsService(
      int node,
      Diagnostics memory,
      ServerFigures figures,
      Jobs jobs,
      ClientLoop clients,
      ActivityCalls activity,
      PrefixesCall prefixes) {
    this.activity = activity;
    this.events = memory.events();
    this.earlier = memory.figures();
    this.keys = memory.keys();
    this.figures = figures;
    timer = jobs.start(EdgeTimer.CALL_TIMERS);
    this.clients = clients;
    this.prefixes = prefixes;
    debugFiles = new DebugFilesCall(node, memory.report(), jobs, clients);
  }

  @Override
  public void collect(CollectRequest request, StreamObserver<CollectResponse> caller) {
    debugFiles.serve((ServerCallStreamObserver<CollectResponse>) caller);
  }

  @Override
  public void prefixes(PrefixesRequest request, StreamObserver<PrefixesResponse> caller) {
    prefixes.serve(request, caller);
  }

  @Override
  public void follow(FollowRequest request, StreamObserver<FollowResponse> caller) {
    String network = ClientConnection.current().network();
    if (!followers.take(network, 1)) {
      caller.onError(
          ErrorStatus.of(
              WireErrors.overloaded(
                  "%d calls already follow this node; one address gets three quarters of %d"
                      .formatted(followers.taken(), MOST_FOLLOWERS))));
      return;
    }
    new Follower((ServerCallStreamObserver<FollowResponse>) caller, request)
        .start(() -> followers.giveBack(network, 1));
  }

  @Override
  public void openConsole(OpenConsoleRequest request, StreamObserver<OpenConsoleResponse> caller) {
    caller.onNext(
        OpenConsoleResponse.newBuilder()
            .setEndpoint(figures.adminEndpoint())
            .setKey(keys.create(AccessGuard.shown()))
            .build());
    caller.onCompleted();
  }

  @Override
  public void load(LoadRequest request, StreamObserver<LoadResponse> caller) {
    activity.load(caller);
  }

  @Override
  public void holders(HoldersRequest request, StreamObserver<HoldersResponse> caller) {
    activity.holders(caller);
  }

  @Override
  public void clients(ClientsRequest request, StreamObserver<ClientsResponse> caller) {
    activity.clients(request, caller);
  }

  /** One call; everything but its start happens on the thread that serves clients. */
  private final class Follower {
    private final ServerCallStreamObserver<FollowResponse> caller;
    private long sent;
    private boolean lacksEarlier;
    private long figuresNanos = System.nanoTime() - FIGURES_NANOS;

    Follower(ServerCallStreamObserver<FollowResponse> caller, FollowRequest request) {
      this.caller = caller;
      this.sent = request.getAfter();
      this.lacksEarlier = request.getWithEarlierFigures();
    }

    void start(Runnable ended) {
      caller.setOnCancelHandler(ended);
      roundAfter(0);
    }

    private void roundAfter(long millis) {
      var _ = timer.schedule(() -> clients.run(this::round), millis, TimeUnit.MILLISECONDS);
    }

    /**
     * Sends what is new. A caller that reads nothing gets nothing, and what it missed may be gone.
     */
    private void round() {
      if (caller.isCancelled()) {
        return;
      }
      roundAfter(EVENTS_MILLIS);
      if (!caller.isReady()) {
        return;
      }
      FollowResponse.Builder response = FollowResponse.newBuilder();
      List<NodeEvent> news = events.after(sent);
      news = news.subList(0, Math.min(MOST_EVENTS, news.size()));
      response.addAllEvents(news);
      long now = System.nanoTime();
      if (now - figuresNanos >= FIGURES_NANOS) {
        figuresNanos = now;
        if (lacksEarlier) {
          lacksEarlier = false;
          response.addAllEarlierFigures(earlier.all());
        }
        response.setFigures(
            WireFigures.of(figures.readings()).toBuilder()
                .addAllOpenWatches(figures.openWatches(MOST_WATCHES)));
      }
      if (response.getEventsCount() > 0 || response.hasFigures()) {
        sent = news.isEmpty() ? sent : news.getLast().getNumber();
        caller.onNext(response.build());
      }
    }
  }
}
