package dev.palisade.harness.internal.palisade;

import dev.palisade.client.Acknowledgement;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** All clients of ordinary life that are open, so that one worker can end them. Thread-safe. */
final class Population implements ClientFactory {
  /** A third of the default, so that a run waits less for the sessions of vanished clients. */
  static final Duration SESSION_TTL = Duration.ofSeconds(20);

  private final Cluster cluster;
  private final List<String> endpoints;
  private final Set<PalisadeClient> open = ConcurrentHashMap.newKeySet();
  private final Set<Thread> idleSessions = ConcurrentHashMap.newKeySet();

  Population(Cluster cluster, List<String> endpoints) {
    this.cluster = cluster;
    this.endpoints = endpoints;
    cluster.beforeEnd(this::leave);
  }

  @Override
  public Client open(int worker) {
    return RecordingClient.of(told -> new OrdinaryLifeClient(cluster, this, told));
  }

  /** Default settings, apart from the time of a session. */
  PalisadeClientBuilder builder() {
    return PalisadeClient.builder().endpoints(endpoints).sessionTtl(SESSION_TTL);
  }

  /** A client that stays until it is closed here, or all leave. */
  PalisadeClient newClient(Consumer<Acknowledgement> told) {
    PalisadeClient client = builder().onAcknowledgement(told).build();
    open.add(client);
    return client;
  }

  void close(PalisadeClient client) {
    if (open.remove(client)) {
      client.close();
    }
  }

  /** Keeps a session alive until all leave. */
  void keep(UnacknowledgedSession session) {
    idleSessions.add(Thread.ofVirtual().name("idle-session").start(() -> keepAlive(session)));
  }

  private static void keepAlive(UnacknowledgedSession session) {
    try {
      while (true) {
        Thread.sleep(SESSION_TTL.dividedBy(3));
        session.keepAlive();
      }
    } catch (InterruptedException leaving) {
      session.vanish();
    }
  }

  /** Closes all clients; the idle sessions are left to expire. */
  void leave() {
    idleSessions.forEach(Thread::interrupt);
    open.forEach(this::close);
  }
}
