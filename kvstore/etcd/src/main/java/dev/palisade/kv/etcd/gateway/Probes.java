package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Request;
import dev.palisade.kv.http.Routes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the pages for health checks say about a node. Everybody who can connect may read them.
 *
 * @param canRead finds out whether a linearizable read succeeds
 * @param isFull whether it refuses new data
 * @param live the checks whose failure a restart could mend
 * @param ready the checks whose failure should keep clients away
 * @param metrics makes that page on another thread; null if it is not shown
 */
public record Probes(
    Supplier<CompletableFuture<Boolean>> canRead,
    BooleanSupplier isFull,
    Supplier<List<Check>> live,
    Supplier<List<Check>> ready,
    @Nullable Function<Request, CompletableFuture<Page>> metrics) {
  /**
   * One of etcd's checks.
   *
   * @param causes why it fails; empty if it passes
   */
  public record Check(String name, List<String> causes) {}

  /** Adds the pages to a port. */
  public void addTo(Routes routes) {
    routes.later("/health", this::health);
    addChecks("/livez", live, routes);
    addChecks("/readyz", ready, routes);
    if (metrics != null) {
      routes.later("/metrics", metrics);
    }
  }

  private CompletableFuture<Page> health(Request request) {
    if (isFull.getAsBoolean() && !request.asks("exclude=NOSPACE")) {
      return CompletableFuture.completedFuture(healthPage("ALARM NOSPACE"));
    }
    return request.asks("serializable=true")
        ? CompletableFuture.completedFuture(healthPage(""))
        : canRead.get().thenApply(hasRead -> healthPage(hasRead ? "" : "RAFT NO LEADER"));
  }

  private static Page healthPage(String reason) {
    return Page.json(
        reason.isEmpty() ? 200 : 503,
        "{\"health\":\"%b\",\"reason\":\"%s\"}".formatted(reason.isEmpty(), reason));
  }

  /** Adds one page for all these checks, and one below it for each. */
  private static void addChecks(String root, Supplier<List<Check>> all, Routes routes) {
    routes.at(root, request -> verdict(request, notExcluded(request, all.get())));
    routes.when(
        request -> request.path().startsWith(root) && !named(request, root, all.get()).isEmpty(),
        request -> verdict(request, named(request, root, all.get())));
  }

  private static List<Check> notExcluded(Request request, List<Check> all) {
    return all.stream().filter(check -> !request.asks("exclude=" + check.name())).toList();
  }

  private static List<Check> named(Request request, String root, List<Check> all) {
    return all.stream().filter(check -> request.path().equals(root + "/" + check.name())).toList();
  }

  private static Page verdict(Request request, List<Check> checks) {
    StringBuilder lines = new StringBuilder();
    for (Check check : checks) {
      lines.append(
          check.causes().isEmpty()
              ? "[+]%s ok\n".formatted(check.name())
              : "[-]%s failed: %s\n".formatted(check.name(), check.causes()));
    }
    return checks.stream().allMatch(check -> check.causes().isEmpty())
        ? Page.text(200, request.names("verbose") ? lines + "ok\n" : "ok\n")
        : Page.text(503, lines.toString());
  }
}
