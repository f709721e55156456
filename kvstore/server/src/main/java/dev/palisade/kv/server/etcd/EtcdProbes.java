package dev.palisade.kv.server.etcd;

import dev.palisade.kv.admin.Health;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.admin.Scrapes;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.cluster.EtcdMaintenance;
import dev.palisade.kv.etcd.gateway.Probes;
import dev.palisade.kv.etcd.gateway.Probes.Check;
import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Request;
import dev.palisade.kv.server.observe.ServerFigures;
import dev.palisade.raft.replica.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Groups the health checks of a node under the names of etcd's. Thread-safe. */
public record EtcdProbes(
    EtcdNode node,
    Replica<?> replica,
    ServerFigures figures,
    StartGate gate,
    HealthReads healthReads) {
  private static final List<String> NOT_STARTED = List.of("started");

  /** A node that starts, converts data or repairs itself is alive, and not ready. */
  public static final Probes STARTING =
      new Probes(
          () -> CompletableFuture.completedFuture(false),
          () -> false,
          () -> List.of(serializable(List.of())),
          () -> withRole(reads(NOT_STARTED, NOT_STARTED), NOT_STARTED),
          null);

  /** For {@code etcd-pages=basic}: a learner is ready, because it serves clients. */
  public Probes basic() {
    return new Probes(this::canRead, this::isFull, this::live, this::ready, null);
  }

  /** For {@code etcd-pages=all}. */
  public Probes all(Supplier<@Nullable Scrapes> scrapes) {
    return new Probes(
        this::canRead,
        this::isFull,
        this::live,
        () ->
            withRole(
                ready(),
                replica.membership().isVoter(replica.self()) ? List.of() : List.of("voter")),
        request -> metrics(scrapes.get(), request));
  }

  /**
   * The page of metrics, or a refusal.
   *
   * @param scrapes null while the node starts
   */
  public static CompletableFuture<Page> metrics(@Nullable Scrapes scrapes, Request request) {
    Page refusal =
        Page.text(503, "the node is starting, or too many ask for metrics; try again later\n");
    return scrapes == null
        ? CompletableFuture.completedFuture(refusal)
        : scrapes.inTurn(request.header("Accept")).exceptionally(_ -> refusal);
  }

  private CompletableFuture<Boolean> canRead() {
    return gate.isOpen() && node.leadership().isKnown()
        ? healthReads.attempt()
        : CompletableFuture.completedFuture(false);
  }

  private boolean isFull() {
    return EtcdMaintenance.hasAlarm(node);
  }

  private List<Check> live() {
    return List.of(serializable(failed(Health.alive(figures.readings()))));
  }

  private List<Check> ready() {
    NodeReadings now = figures.readings();
    List<String> notReady = failed(Health.ready(now));
    return reads(
        failed(Health.alive(now)), notReady.isEmpty() && !gate.isOpen() ? NOT_STARTED : notReady);
  }

  private static List<Check> reads(List<String> notAlive, List<String> notReady) {
    Predicate<String> isDamage = Health.INTACT::equals;
    return List.of(
        new Check("data_corruption", notReady.stream().filter(isDamage).toList()),
        serializable(notAlive),
        new Check("linearizable_read", notReady.stream().filter(isDamage.negate()).toList()));
  }

  private static Check serializable(List<String> causes) {
    return new Check("serializable_read", causes);
  }

  private static List<Check> withRole(List<Check> others, List<String> causes) {
    return Stream.concat(others.stream(), Stream.of(new Check("non_learner", causes))).toList();
  }

  private static List<String> failed(List<HealthCheck> checks) {
    return checks.stream().filter(check -> !check.passed()).map(HealthCheck::name).toList();
  }
}
