package dev.palisade.kv.server.port;

import dev.palisade.kv.admin.Health;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.proto.kv.WatchesGrpc;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.sockets.BindAddress;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The port that serves clients: the gRPC server with its limits, and the status for health checks.
 */
public final class ClientPort {
  /**
   * The largest request that any setting allows, with room. Beyond it gRPC ends the whole stream,
   * so a node with a lower setting reads as much, and refuses only that operation.
   */
  private static final int MAX_MESSAGE_BYTES = 12 << 20;

  /** The HTTP/2 headers of one call, with its token. */
  private static final int MAX_HEADER_BYTES = 8 << 10;

  private static final int MAX_CALLS_OF_CONNECTION = 1_024;

  private final List<BindableService> services;
  private final NativeAccess access;
  private final HealthStatusManager health = new HealthStatusManager();
  private final EventLoopGroup eventLoops;
  private final Jobs jobs;
  private final PartialMessages partial;
  private final CallGuard guard;
  private final List<ServerServiceDefinition> api = new ArrayList<>();
  private final ServerServiceDefinition healthChecks;
  private final @Nullable Server server;
  private ServingStatus lastServing = ServingStatus.NOT_SERVING;

  /**
   * What the port serves.
   *
   * @param access judges each call
   */
  public record Served(List<BindableService> services, NativeAccess access) {}

  /**
   * @param listen null if the etcd port serves this API, with the same connections
   * @param jobs halts the node after a broken invariant, and ends all calls at the stop
   */
  public ClientPort(
      @Nullable InetSocketAddress listen,
      ClientSecurity security,
      ClientScheduler thread,
      ClientConnections connections,
      Served served,
      ClientLimits limits,
      Jobs jobs) {
    services = served.services();
    access = served.access();
    this.jobs = jobs;
    eventLoops = thread.thread().loop();
    partial = new PartialMessages(connections, limits.requests().openBytes());

    guard = new CallGuard(connections, Api.NATIVE, limits.requests(), e -> jobs.halt("clients", e));
    jobs.measure(() -> List.of(guard.queue()));
    LongMessages longMessages = new LongMessages(connections, thread);
    for (BindableService service : services) {
      ServerServiceDefinition guarded = guarded(service);
      boolean isWatches = guarded.getServiceDescriptor().getName().equals(WatchesGrpc.SERVICE_NAME);
      api.add(isWatches ? longMessages.enableFor(guarded) : guarded);
    }
    api.add(guarded(ProtoReflectionServiceV1.newInstance()));
    healthChecks = guarded(health.getHealthService());
    if (listen == null) {
      server = null;
      return;
    }
    NettyServerBuilder builder =
        builder(listen, security, connections, partial)
            .maxConcurrentCallsPerConnection(MAX_CALLS_OF_CONNECTION);
    security.listening(builder);
    server = builder.addServices(api).addService(healthChecks).build();
    jobs.atStop(server::shutdownNow);
  }

  /** The thread and the limits that every port for clients has. */
  public NettyServerBuilder builder(
      SocketAddress listen,
      ClientSecurity security,
      ClientConnections connections,
      PartialMessages partial) {
    WriteHelper helper = new WriteHelper(jobs.start(WriteHelper.JOB));
    return NettyServerBuilder.forAddress(BindAddress.of(listen))
        .bossEventLoopGroup(eventLoops)
        .workerEventLoopGroup(eventLoops)
        .channelFactory(
            () ->
                listen instanceof InetSocketAddress
                    ? connections.listen(security, helper)
                    : connections.listenOnUnixSocket(security))
        .directExecutor()
        .permitKeepAliveTime(1, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true)
        .maxInboundMessageSize(MAX_MESSAGE_BYTES)
        .maxInboundMetadataSize(MAX_HEADER_BYTES)
        .addStreamTracerFactory(partial);
  }

  /** What the etcd port serves in place of this one, behind this port's guards. */
  public List<ServerServiceDefinition> sharedServices() {
    return server == null ? List.copyOf(api) : List.of();
  }

  public PartialMessages partialMessages() {
    return partial;
  }

  public BindableService health() {
    return health.getHealthService();
  }

  public void start() throws IOException {
    if (server != null) {
      server.start();
    }
  }

  /** Tells health checks whether this node can serve. One caller at a time. */
  public void serves(boolean isServing) {
    ServingStatus serving = isServing ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    if (serving != lastServing) {
      lastServing = serving;
      health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, serving);
      services.forEach(
          service ->
              health.setStatus(service.bindService().getServiceDescriptor().getName(), serving));
    }
  }

  /** Ends running streams whose callers have lost their right. */
  public void endRevoked() {
    access.guard().endRevoked();
  }

  /** All methods that this port serves, with their services. */
  public List<String> methods() {
    return Stream.concat(api.stream(), Stream.of(healthChecks))
        .flatMap(service -> service.getMethods().stream())
        .map(method -> method.getMethodDescriptor().getFullMethodName())
        .sorted()
        .toList();
  }

  /**
   * Sets what health checks get that ask for {@code live} or {@code ready} by name: the same as
   * from the pages {@code /livez} and {@code /readyz}. One caller at a time.
   */
  public void says(NodeReadings node) {
    health.setStatus("live", status(Health.alive(node)));
    health.setStatus("ready", status(Health.ready(node)));
  }

  /**
   * Sets what health checks get that ask for {@code deep}: the same as from {@code /healthz/deep}.
   */
  public void saysDeep(HealthCheck canary, NodeReadings node) {
    List<HealthCheck> checks = new ArrayList<>(Health.ready(node));
    checks.add(canary);
    health.setStatus("deep", status(checks));
  }

  private static ServingStatus status(List<HealthCheck> checks) {
    return checks.stream().allMatch(HealthCheck::passed)
        ? ServingStatus.SERVING
        : ServingStatus.NOT_SERVING;
  }

  /** Tells health checks that this node has stopped serving permanently. */
  public void stopping() {
    health.enterTerminalState();
  }

  /** The last interceptor is the first that gets a call. */
  private ServerServiceDefinition guarded(BindableService service) {
    ServerServiceDefinition bytes = MessageBytes.of(service.bindService());
    return ServerInterceptors.intercept(
        bytes, new OperationHeaders(), new ConsoleHeader(), access.interceptor(), guard);
  }
}
