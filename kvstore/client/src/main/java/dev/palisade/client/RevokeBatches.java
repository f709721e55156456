package dev.palisade.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the releases of a closing client share log entries. One request is in flight at a time, and
 * the next one takes the leases that have come meanwhile. Safe for many threads.
 */
final class RevokeBatches {
  private static final int MAX_LEASES = 1_024;

  private record Release(long lease, long cluster, CompletableFuture<Boolean> hasEnded) {}

  private final Calls calls;
  private final Queue<Release> waiting = new ArrayDeque<>();

  /** Whether new releases wait for the start, or for an answer. */
  private boolean isBusy = true;

  RevokeBatches(Calls calls) {
    this.calls = calls;
  }

  /** Sends what has been added so far. Call it once. */
  void start() {
    sendNext();
  }

  /**
   * The future says whether the lease has ended, and never fails. If it has not, the lease needs a
   * request of its own, which the caller repeats and reports as usual.
   */
  CompletableFuture<Boolean> add(long lease, long cluster) {
    Release release = new Release(lease, cluster, new CompletableFuture<>());
    synchronized (this) {
      if (isBusy) {
        waiting.add(release);
        return release.hasEnded();
      }
      isBusy = true;
    }
    send(List.of(release));
    return release.hasEnded();
  }

  private void sendNext() {
    List<Release> batch = new ArrayList<>();
    synchronized (this) {
      while (!waiting.isEmpty()
          && batch.size() < MAX_LEASES
          && (batch.isEmpty() || batch.get(0).cluster() == waiting.element().cluster())) {
        batch.add(waiting.remove());
      }
      isBusy = !batch.isEmpty();
    }
    if (!batch.isEmpty()) {
      send(batch);
    }
  }

  private void send(List<Release> batch) {
    List<Long> leases = batch.stream().map(Release::lease).toList();
    calls
        .start(LeaseRequests.revokeAll(leases).of(batch.get(0).cluster()))
        .exceptionally(failure -> 0)
        .thenAccept(
            ended -> {
              for (int i = 0; i < batch.size(); i++) {
                batch.get(i).hasEnded().complete(i < ended);
              }
              sendNext();
            });
  }
}
