package dev.palisade.kv.server.port;

import dev.palisade.raft.Invariant;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/** The port that serves etcd's API, on the thread of the native port and within its limits. */
public final class EtcdPort {
  /** Go's client has one connection to a node for all calls, and waits beyond this many. */
  private static final int MAX_CALLS_OF_CONNECTION = 4_000;

  private static final int MAX_CALLS = 8_192;

  private final ServerInterceptor access;
  private final CallGuard guard;
  private final Server server;

  /**
   * What the port serves.
   *
   * @param access refuses a call, or passes it on with {@link AccessGuard#shown} in its context
   */
  public record Served(List<BindableService> services, ServerInterceptor access) {}

  /**
   * @param broken gets a broken invariant, after which this node must stop
   */
  public EtcdPort(
      InetSocketAddress listen,
      EventLoopGroup eventLoops,
      ClientConnections connections,
      Served served,
      Consumer<Invariant.Violation> broken) {
    access = served.access();
    guard = new CallGuard(connections, MAX_CALLS, Api.ETCD, broken);
    NettyServerBuilder builder =
        ClientPort.builder(listen, eventLoops, connections)
            .maxConcurrentCallsPerConnection(MAX_CALLS_OF_CONNECTION);
    connections.security().listening(builder);
    served.services().forEach(service -> builder.addService(guarded(service)));
    server = builder.build();
  }

  public void start() throws IOException {
    server.start();
  }

  /** Ends all calls. */
  public void close() {
    server.shutdownNow();
  }

  /** The last interceptor is the first that gets a call. */
  private ServerServiceDefinition guarded(BindableService service) {
    ServerServiceDefinition bytes =
        ServerInterceptors.useInputStreamMessages(service.bindService());
    return ServerInterceptors.intercept(bytes, new EtcdCallers(), access, guard);
  }
}
