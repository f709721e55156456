package dev.palisade.kv.etcd.gateway;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the pages for health checks say about a node. Everybody who can connect may read them.
 *
 * @param isFull whether it refuses new data
 * @param live the checks whose failure a restart could mend
 * @param ready the checks whose failure should keep clients away
 * @param metrics makes that page on another thread, for this header Accept; null if it is not shown
 */
public record Probes(
    BooleanSupplier hasLeader,
    BooleanSupplier isFull,
    Supplier<List<Check>> live,
    Supplier<List<Check>> ready,
    @Nullable Function<String, CompletableFuture<Page>> metrics) {
  /**
   * One of etcd's checks.
   *
   * @param causes why it fails; empty if it passes
   */
  public record Check(String name, List<String> causes) {}

  /** The health check at this path and query; null if there is none. */
  public @Nullable Page page(String target) {
    RequestHead request = new RequestHead("GET", target, List.of());
    String path = request.path();
    if (path.equals("/health")) {
      return health(request);
    }
    if (path.startsWith("/livez")) {
      return checks(request, "/livez", live.get());
    }
    return path.startsWith("/readyz") ? checks(request, "/readyz", ready.get()) : null;
  }

  private Page health(RequestHead request) {
    String reason = "";
    if (isFull.getAsBoolean() && !request.asks("exclude=NOSPACE")) {
      reason = "ALARM NOSPACE";
    } else if (!hasLeader.getAsBoolean() && !request.asks("serializable=true")) {
      reason = "RAFT NO LEADER";
    }
    return Page.of(
        reason.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
        JsonAnswers.TYPE,
        "{\"health\":\"%b\",\"reason\":\"%s\"}".formatted(reason.isEmpty(), reason));
  }

  private static @Nullable Page checks(RequestHead request, String root, List<Check> all) {
    if (request.path().equals(root)) {
      return verdict(
          request, all.stream().filter(check -> !request.asks("exclude=" + check.name())).toList());
    }
    List<Check> one =
        all.stream().filter(check -> request.path().equals(root + "/" + check.name())).toList();
    return one.isEmpty() ? null : verdict(request, one);
  }

  private static Page verdict(RequestHead request, List<Check> checks) {
    StringBuilder lines = new StringBuilder();
    for (Check check : checks) {
      lines.append(
          check.causes().isEmpty()
              ? "[+]%s ok\n".formatted(check.name())
              : "[-]%s failed: %s\n".formatted(check.name(), check.causes()));
    }
    return checks.stream().allMatch(check -> check.causes().isEmpty())
        ? Page.text(HttpResponseStatus.OK, request.names("verbose") ? lines + "ok\n" : "ok\n")
        : Page.text(HttpResponseStatus.SERVICE_UNAVAILABLE, lines.toString());
  }
}
