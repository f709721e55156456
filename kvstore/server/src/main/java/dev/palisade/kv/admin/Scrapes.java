package dev.palisade.kv.admin;

import dev.palisade.kv.http.Page;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.raft.QueueUse;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes the page of metrics for all ports. It outlives the node that it shows. Thread-safe. */
public final class Scrapes implements AutoCloseable {
  private static final int MOST_WAITING = 16;

  private final Function<ErrorCode, String> grpcCodes;
  private final Supplier<List<QueueUse>> ofAdminPort;
  private final ExecutorService thread =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(MOST_WAITING),
          Thread.ofPlatform().daemon().name("scrapes").factory());

  /** Created for the first scrape, so that nodes start sooner. Guarded by this. */
  private @Nullable Metrics metrics;

  private volatile @Nullable ObservedNode node;

  /**
   * @param grpcCodes the names of the gRPC codes that clients get for errors
   */
  public Scrapes(Function<ErrorCode, String> grpcCodes, Supplier<List<QueueUse>> ofAdminPort) {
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
    try {
      return CompletableFuture.supplyAsync(() -> metrics().scrape(accept), thread);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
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
    thread.shutdownNow();
    if (metrics != null) {
      metrics.close();
    }
  }
}
