package dev.palisade.cli.nodes;

import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.NodeFailedException;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.TimedOutException;
import dev.palisade.kv.health.ClusterStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The status that one node reports.
 *
 * @param endpoint where it was asked
 * @param status its answer; empty if there was none
 * @param problem why there was no answer, for people; otherwise empty
 * @param cause the same for decisions
 */
public record NodeView(String endpoint, Optional<NodeStatus> status, String problem, Cause cause) {
  /** Why a node gave no answer. */
  public enum Cause {
    /** It answered, or none of the others applies. */
    OTHER,
    LATE,
    WRONG_PORT,
    NEEDS_LOGIN
  }

  public static final String LOG_IN =
      "a node that refuses you may be healthy; give --login a file with NAME:PASSWORD or a token";

  private static final String LATE = "no answer";

  public NodeView(String endpoint, Optional<NodeStatus> status, String problem) {
    this(endpoint, status, problem, Cause.OTHER);
  }

  /** Asks all these nodes at the same time, and waits for each up to the timeout of a call. */
  public static List<NodeView> ask(PalisadeClient client, List<String> endpoints) {
    List<CompletableFuture<NodeView>> asked =
        endpoints.stream().distinct().map(endpoint -> ask(client, endpoint)).toList();
    return asked.stream().map(CompletableFuture::join).toList();
  }

  /** These views, and those of the members that they name but lack. */
  public static List<NodeView> withOtherMembers(
      PalisadeClient client, List<NodeView> views, Duration patience) {
    List<CompletableFuture<NodeView>> asked =
        cluster(views).unasked().stream()
            .map(
                endpoint ->
                    ask(client, endpoint)
                        .completeOnTimeout(
                            new NodeView(endpoint, Optional.empty(), LATE, Cause.LATE),
                            patience.toMillis(),
                            TimeUnit.MILLISECONDS))
            .toList();
    return Stream.concat(views.stream(), asked.stream().map(CompletableFuture::join)).toList();
  }

  /** These answers, to be judged. */
  public static ClusterStatus cluster(List<NodeView> views) {
    return new ClusterStatus(
        statuses(views).map(NodeStatus::message).toList(),
        views.stream()
            .filter(view -> view.status().isEmpty())
            .map(view -> new ClusterStatus.Unanswered(view.endpoint(), view.cause == Cause.LATE))
            .toList());
  }

  /** The answers of the nodes that gave one. */
  public static Stream<NodeStatus> statuses(List<NodeView> views) {
    return views.stream().flatMap(view -> view.status().stream());
  }

  /** The highest commit index that one of the nodes knows. */
  public static long commitIndex(List<NodeView> views) {
    return statuses(views).mapToLong(NodeStatus::commitIndex).max().orElse(0);
  }

  private static CompletableFuture<NodeView> ask(PalisadeClient client, String endpoint) {
    return client
        .nodes()
        .statusAsync(endpoint)
        .handle(
            (status, failure) ->
                failure == null
                    ? new NodeView(endpoint, Optional.of(status), "")
                    : failed(endpoint, failure));
  }

  /** The view of a node that could not be asked. */
  public static NodeView failed(String endpoint, Throwable failure) {
    return new NodeView(endpoint, Optional.empty(), problem(failure), causeOf(failure));
  }

  private static Cause causeOf(Throwable failure) {
    return switch (failure) {
      case TimedOutException _ -> Cause.LATE;
      case AccessDeniedException denied when !denied.isKnown() -> Cause.NEEDS_LOGIN;
      case PalisadeException failed when failed.isWrongPort() -> Cause.WRONG_PORT;
      default -> Cause.OTHER;
    };
  }

  private static String problem(Throwable failure) {
    return switch (failure) {
      case TimedOutException silent -> LATE;
      case NodeFailedException failed -> failed.reason();
      default -> String.valueOf(failure.getMessage());
    };
  }

  /** Where it serves {@code /metrics}. The port that answered comes first, as it is reachable. */
  public Optional<String> metricsEndpoint() {
    return status.flatMap(it -> it.servesMetrics() ? Optional.of(endpoint) : it.adminEndpoint());
  }

  /** Whether the node reports that it leads. */
  public boolean leads() {
    return status.filter(NodeStatus::leads).isPresent();
  }

  /**
   * The leader among these nodes. If several claim to lead, it is the one with the highest term,
   * because the others do not know yet that they were replaced.
   */
  public static Optional<NodeView> leader(List<NodeView> views) {
    return views.stream()
        .filter(NodeView::leads)
        .max((a, b) -> Long.compareUnsigned(a.term(), b.term()));
  }

  /** The error to show if the port of every endpoint seems to be wrong. */
  public static Optional<String> wrongPorts(List<NodeView> views) {
    if (!views.stream().allMatch(view -> view.cause == Cause.WRONG_PORT)) {
      return Optional.empty();
    }
    return views.stream()
        .findFirst()
        .map(view -> "cannot connect: " + view.endpoint() + ": " + view.problem());
  }

  /** What is wrong, in one line; empty if all is well. */
  public static Optional<String> problem(List<NodeView> views) {
    List<String> silent =
        views.stream().filter(view -> view.status().isEmpty()).map(NodeView::endpoint).toList();
    boolean leaderless = leader(views).isEmpty();
    if (silent.isEmpty() && !leaderless) {
      return Optional.empty();
    }
    if (leaderless && needLogin(views)) {
      return Optional.of("refused: " + LOG_IN);
    }
    String advice = "";
    if (wrongPorts(views).isPresent()) {
      advice = "; check --endpoints and --tls";
    } else if (leaderless && 2 * silent.size() > views.size() && views.size() > 1) {
      advice = "; start them, a majority must run";
    }
    String unreachable =
        silent.isEmpty()
            ? ""
            : silent.size()
                + " of "
                + views.size()
                + " nodes not reachable: "
                + String.join(", ", silent)
                + advice;
    String separator = leaderless && !silent.isEmpty() ? "; " : "";
    return Optional.of("unhealthy: " + (leaderless ? "no leader" : "") + separator + unreachable);
  }

  /** Whether a node has refused the caller as unknown. */
  public static boolean needLogin(List<NodeView> views) {
    return views.stream().anyMatch(view -> view.cause == Cause.NEEDS_LOGIN);
  }

  private long term() {
    return status.map(NodeStatus::term).orElse(0L);
  }
}
