package dev.palisade.kv.admin;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.http.Page;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes the page of metrics for all ports. It outlives the node that it shows. Thread-safe. */
public final class Scrapes implements AutoCloseable {
  private static final Job JOB = Job.queue("scrapes", 16, REPORT).atStop(Stop.interrupt(0));

  private final Function<ErrorCode, String> grpcCodes;
  private final Supplier<List<QueueUse>> ofAdminPort;
  private final Worker thread;

  /** Created for the first scrape, so that nodes start sooner. Guarded by this. */
  private @Nullable Metrics metrics;

  private volatile @Nullable ObservedNode node;

  /**
   * @param grpcCodes the names of the gRPC codes that clients get for errors
   */
  public Scrapes(
      Function<ErrorCode, String> grpcCodes, Supplier<List<QueueUse>> ofAdminPort, Jobs jobs) {
    thread = jobs.start(JOB);
    this.grpcCodes = grpcCodes;
    this.ofAdminPort = ofAdminPort;
  }

  /** Shows this node from now on; null while there is none. */
  public void show(@Nullable ObservedNode now) {
    node = now;
  }

  @Nullable ObservedNode shown() {
    return node;
  }

  /** For callers without a login, who get one thread together. It fails if too many wait. */
  public CompletableFuture<Page> inTurn(@Nullable String accept) {
    CompletableFuture<Page> page = new CompletableFuture<>();
    if (!thread.offer(() -> scrape(accept, page))) {
      page.cancel(false);
    }
    return page;
  }

  private void scrape(@Nullable String accept, CompletableFuture<Page> page) {
    try {
      page.complete(metrics().scrape(accept));
    } finally {
      page.cancel(false); // After a failure, the caller must not wait.
    }
  }

  synchronized Metrics metrics() {
    if (metrics == null) {
      metrics = new Metrics(this::shown, grpcCodes, ofAdminPort);
    }
    return metrics;
  }

  @Override
  public synchronized void close() {
    node = null;

    if (metrics != null) {
      metrics.close();
    }
  }
}
