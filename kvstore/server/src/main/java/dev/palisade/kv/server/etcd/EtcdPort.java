package dev.palisade.kv.server.etcd;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.etcd.gateway.Gateway;
import dev.palisade.kv.etcd.gateway.Probes;
import dev.palisade.kv.internals.Negotiation;
import dev.palisade.kv.server.port.Api;
import dev.palisade.kv.server.port.CallGuard;
import dev.palisade.kv.server.port.ClientConnections;
import dev.palisade.kv.server.port.ClientPort;
import dev.palisade.kv.server.port.ClientSecurity;
import dev.palisade.kv.server.port.LongMessages;
import dev.palisade.kv.server.port.MessageBytes;
import dev.palisade.kv.server.port.PartialMessages;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.jobs.Jobs;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The port that serves etcd's API, as gRPC and as JSON, with the guards of the native port. */
public final class EtcdPort {
  /**
   * Of the node's open calls. Go's client has one connection to a node, and waits beyond this
   * share. That is just before the guard would refuse short calls, and after it refuses streams,
   * for which the client would wait for ever.
   */
  private static final double SHARE_OF_CONNECTION = 0.49;

  private final ServerInterceptor access;
  private final CallGuard guard;
  private final LongMessages longMessages;
  private final List<Server> servers = new ArrayList<>();

  /**
   * What the port serves.
   *
   * @param access refuses a call, or passes it on with {@link AccessGuard#shown} in its context
   */
  public record Served(
      List<BindableService> services, ServerInterceptor access, Scheduler thread) {}

  /** One address of the port. */
  public record Listener(SocketAddress address, ClientSecurity security) {}

  /**
   * @param beside shares its thread, its health checks and its budget for partial messages
   * @param jobs halts the node after a broken invariant, and closes this port
   */
  public EtcdPort(
      List<Listener> listeners,
      ClientPort beside,
      ClientConnections connections,
      Served served,
      Probes probes,
      StartGate gate,
      ClientLimits limits,
      Jobs jobs) {

    access = served.access();
    guard = new CallGuard(connections, Api.ETCD, limits.requests(), e -> jobs.halt("clients", e));
    longMessages = new LongMessages(connections, served.thread());
    PartialMessages partial = beside.partialMessages().alsoOf(connections);
    Gateway gateway =
        new Gateway(
            served.services().stream().map(BindableService::bindService).toList(),
            this::guarded,
            probes,
            limits.requests());
    for (Listener each : listeners) {
      NettyServerBuilder builder =
          beside
              .builder(each.address(), each.security(), connections, partial)
              .maxConcurrentCallsPerConnection(
                  (int) (SHARE_OF_CONNECTION * connections.capacity().mostCalls()))
              // gRPC would wait in vain for a connection of HTTP/1. TLS has a timeout of its own.
              .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
      ProtocolChoice choice =
          new ProtocolChoice(each.security(), connections, partial, gateway, gate);
      Negotiation.takeOver(builder, choice::firstHandler);
      served.services().forEach(service -> builder.addService(guarded(service.bindService())));
      builder.addService(guarded(beside.health().bindService()));
      servers.add(builder.addServices(beside.sharedServices()).build());
    }
    jobs.measure(this::queues);
    jobs.atStop(this::close);
  }

  public void start() throws IOException {
    for (Server server : servers) {
      server.start();
    }
  }

  /** Where it listens after its start, with the ports that the system has chosen for 0. */
  public List<SocketAddress> addresses() {
    return servers.stream()
        .<SocketAddress>flatMap(server -> server.getListenSockets().stream())
        .toList();
  }

  /** The open calls, and the bytes of their requests. */
  List<QueueUse> queues() {
    QueueUse calls = guard.queue();
    return List.of(
        new QueueUse("etcd_open_calls", calls.length(), calls.limit()), guard.requests());
  }

  /**
   * Accepts no more calls. The open ones end with their connections, when the thread ends. Clients
   * then try another node, which they would not do for a call that was cancelled.
   */
  private void close() {
    servers.forEach(Server::shutdown);
  }

  /** The last interceptor is the first that gets a call. */
  private ServerServiceDefinition guarded(ServerServiceDefinition service) {
    return longMessages.enableFor(
        ServerInterceptors.intercept(MessageBytes.of(service), new EtcdCallers(), access, guard));
  }
}
