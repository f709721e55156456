package dev.palisade.kv.server.etcd;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.etcd.gateway.Probes;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientCapacity;
import dev.palisade.kv.server.port.ClientConnections;
import dev.palisade.kv.server.port.ClientPort;
import dev.palisade.kv.server.port.ClientScheduler;
import dev.palisade.kv.server.port.ClientSecurity;
import dev.palisade.kv.server.port.HandshakeQueue;
import dev.palisade.kv.server.port.NativeAccess;
import dev.palisade.kv.server.port.Passwords;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.runtime.LoopbackPorts;
import dev.palisade.raft.runtime.SystemTime;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The real etcd port, in front of services that a test plays, and with a clock that it moves. */
final class PlayedPort implements Scheduler, AutoCloseable {
  private record Due(long nanos, Runnable task) {}

  final int port = LoopbackPorts.next();
  private final Jobs jobs = Jobs.withoutNode();
  private final ClientScheduler thread = new ClientScheduler(jobs.start(ClientScheduler.JOB));
  private final Passwords passwords = new Passwords(jobs, () -> Policy.OPEN, Runnable::run, 0);
  private final List<Due> timers = new ArrayList<>();
  private final EtcdPort etcd;
  private long nowNanos;

  PlayedPort(@Nullable Tls tls, List<BindableService> services) throws IOException {
    ServerConfig config =
        ServerConfig.load(
            Map.of(
                "node-id",
                "1",
                "cluster-id",
                "7",
                "data",
                "/unused",
                "members",
                "1=127.0.0.1:1,127.0.0.1:2"),
            Map.of(),
            Optional.empty());
    InetSocketAddress address = new InetSocketAddress("127.0.0.1", port);
    ClientConnections connections =
        new ClientConnections(new ClientCapacity(100, 100), new Connections(new SystemTime()));
    AccessGuard guard = new AccessGuard(() -> Policy.OPEN, AuditTrail.NONE);
    ClientPort neverStarted =
        new ClientPort(
            address,
            ClientSecurity.NONE,
            thread,
            connections,
            new ClientPort.Served(List.of(), new NativeAccess(guard, passwords, () -> true)),
            ClientLimits.STANDARD,
            jobs);
    ServerInterceptor everybody =
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return next.startCall(call, headers);
          }
        };
    Probes probes =
        new Probes(
            () -> CompletableFuture.completedFuture(true), () -> false, List::of, List::of, null);
    etcd =
        new EtcdPort(
            List.of(
                new EtcdPort.Listener(
                    address, ClientSecurity.of(tls, config, new HandshakeQueue(Runnable::run)))),
            neverStarted,
            connections,
            new EtcdPort.Served(services, everybody, this),
            probes,
            new StartGate(true),
            ClientLimits.STANDARD,
            jobs);
    etcd.start();
  }

  long openCalls() {
    return etcd.queues().getFirst().length();
  }

  /** Moves the clock, and runs the timers that are due. */
  void passSeconds(long seconds) {
    execute(
        () -> {
          nowNanos += TimeUnit.SECONDS.toNanos(seconds);
          List<Due> due = timers.stream().filter(timer -> timer.nanos <= nowNanos).toList();
          timers.removeAll(due);
          due.forEach(timer -> timer.task.run());
        });
  }

  @Override
  public long nowNanos() {
    return nowNanos;
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  @Override
  public Timer schedule(Runnable task, long delay, TimeUnit unit) {
    if (delay == 0) {
      return thread.schedule(task, delay, unit);
    }
    Due due = new Due(nowNanos + unit.toNanos(delay), task);
    timers.add(due);
    return () -> timers.remove(due);
  }

  @Override
  public void close() {
    jobs.close();
  }
}
