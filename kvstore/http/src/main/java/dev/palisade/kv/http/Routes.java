package dev.palisade.kv.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The pages of a port. The first route that matches a request answers it. Thread-safe once all
 * routes are added.
 */
public final class Routes {
  private record Route(
      Predicate<Request> matches, Function<Request, CompletableFuture<Page>> page) {}

  private final List<Route> routes = new ArrayList<>();
  private final Function<Request, Page> notFound;

  public Routes(Function<Request, Page> notFound) {
    this.notFound = notFound;
  }

  /** Adds the page at this path. */
  public void at(String path, Function<Request, Page> page) {
    later(path, page.andThen(CompletableFuture::completedFuture));
  }

  /** Adds a page that another thread makes. */
  public void later(String path, Function<Request, CompletableFuture<Page>> page) {
    routes.add(new Route(request -> request.path().equals(path), page));
  }

  /** Adds the page for all requests that match. */
  public void when(Predicate<Request> matches, Function<Request, Page> page) {
    routes.add(new Route(matches, page.andThen(CompletableFuture::completedFuture)));
  }

  public boolean has(Request request) {
    return routes.stream().anyMatch(route -> route.matches().test(request));
  }

  public CompletableFuture<Page> answer(Request request) {
    for (Route route : routes) {
      if (route.matches().test(request)) {
        return route.page().apply(request);
      }
    }
    return CompletableFuture.completedFuture(notFound.apply(request));
  }
}
