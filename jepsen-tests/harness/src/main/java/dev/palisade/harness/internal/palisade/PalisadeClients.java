package dev.palisade.harness.internal.palisade;

import dev.palisade.client.Acknowledgement;
import dev.palisade.client.PalisadeClient;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.internal.ListClient;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.net.ReplyLosingRelay;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Palisade's clients for the workloads. */
public final class PalisadeClients {
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final long STALE_READ_MILLIS = 1_000;

  /** Loss rate of replies to increments; each loss costs a new connection. */
  private static final int ONE_LOST_IN = 20;

  private PalisadeClients() {}

  /** The clients for a workload; empty if Palisade does not support it. */
  public static Optional<ClientFactory> of(String workload, Cluster cluster) {
    return switch (workload) {
      case "register" -> noting(cluster, (client, _) -> new RegisterClient(client));
      case "fenced-lock" -> noting(cluster, FencedLockClient::new);
      case "bank" -> noting(cluster, (client, _) -> new BankClient(client));
      case "fenced-register" -> noting(cluster, FencedRegisterClient::new);
      case "paused-holder" ->
          Optional.of(new Holders(cluster, endpoints(cluster), Holders.Hold.FENCE));
      case "lost-lock" -> Optional.of(new Holders(cluster, endpoints(cluster), Holders.Hold.LOCK));
      case "held-locks" -> noting(cluster, HeldLocksClient::new);
      case "one-name" -> noting(cluster, OneNameClient::new);
      case "watches" -> noting(cluster, (client, _) -> new WatchesClient(client));
      case "set" -> noting(cluster, (client, _) -> new SetClient(client));
      case "full-disk" -> noting(cluster, (client, _) -> new FullDiskClient(client));
      case "ordinary-life" -> Optional.of(new Population(cluster, endpoints(cluster)));
      case "shards", "schedules" -> Optional.of(new RecipeClients(cluster, workload));
      case "append" -> noting(cluster, (client, _) -> new AppendClient(client));
      case "list-append" -> Optional.of(worker -> lists(cluster, worker));
      case "revisions" -> noting(cluster, (client, _) -> new RevisionsClient(client));
      case "stale-reads" ->
          noting(cluster, (client, _) -> new StaleReadsClient(client, cluster, STALE_READ_MILLIS));
      case "membership" -> noting(cluster, (client, _) -> new MembersClient(client, cluster));
      case "counter", "locked-counter" -> {
        boolean locks = workload.equals("locked-counter");
        yield Optional.of(
            worker -> RecordingClient.of(told -> counter(cluster, worker, locks, told)));
      }
      default -> Optional.empty();
    };
  }

  /** Makes a worker's client from a connection. */
  private interface Made {
    Client of(PalisadeClient client, int worker);
  }

  /** Wraps clients so that they record which node acknowledged an operation, and in which term. */
  private static Optional<ClientFactory> noting(Cluster cluster, Made made) {
    return Optional.of(
        worker ->
            RecordingClient.of(
                told -> made.of(open(endpoints(cluster), cluster.clientTls(), told), worker)));
  }

  /** In turn, one worker follows the leader, and one stays with each node. */
  private static Client lists(Cluster cluster, int worker) {
    int place = worker % (cluster.nodes().size() + 1);
    return place > 0
        ? new ListClient(new ListsAtOneNode(cluster, place - 1))
        : RecordingClient.of(
            told ->
                new ListClient(
                    new ListsAtLeader(open(endpoints(cluster), cluster.clientTls(), told))));
  }

  private static Client counter(
      Cluster cluster, int worker, boolean locks, Consumer<Acknowledgement> told) {
    ReplyLosingRelay relay = ReplyLosingRelay.open(ONE_LOST_IN, new SplittableRandom(worker));
    PalisadeClient client =
        cluster
            .clientTls()
            .palisade()
            .endpoints(endpoints(cluster))
            .timeout(TIMEOUT)
            .httpProxy(relay.address().toString())
            .onAcknowledgement(told)
            .build();
    return new CounterClient(client, relay, locks);
  }

  static List<String> endpoints(Cluster cluster) {
    return cluster.nodes().stream().map(node -> cluster.clientAddress(node).toString()).toList();
  }

  static PalisadeClient open(
      List<String> endpoints, ClientTls tls, Consumer<Acknowledgement> told) {
    return tls.palisade().endpoints(endpoints).timeout(TIMEOUT).onAcknowledgement(told).build();
  }
}
