package dev.palisade.client.internal.transport;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A channel to one endpoint. If an attempt to connect fails or takes too long, a new channel
 * replaces it.
 *
 * <p>After a failed attempt, a gRPC channel answers each call with that failure until an attempt
 * succeeds. On a new channel, the call waits for an attempt of its own. One attempt may hang
 * forever, for example if a partition begins right after TCP's handshake, or if the process is
 * stopped. So a channel that does not connect is replaced after a time that doubles up to a limit;
 * a stopped process must not find a crowd of connections when it continues. The channel's {@code
 * enterIdle} would have the same effect, but a call that another thread starts at that moment
 * throws. On a channel that was shut down, such a call ends with UNAVAILABLE. Thread-safe.
 */
final class Connection {
  private final Supplier<ManagedChannel> open;
  private ManagedChannel channel;
  private @Nullable ManagedChannel replaced;
  private final long patienceNanos;
  private final long longestNanos;
  private boolean isClosed;
  private long waitNanos;
  private long sinceNanos;

  /**
   * Not connected yet.
   *
   * @param open makes a channel to the endpoint
   * @param patienceNanos how long the first attempts may take
   * @param longestNanos how long later ones may take
   */
  Connection(Supplier<ManagedChannel> open, long patienceNanos, long longestNanos) {
    this.longestNanos = Math.max(patienceNanos, longestNanos);
    this.open = open;
    this.channel = open.get();
    this.patienceNanos = patienceNanos;
    this.waitNanos = patienceNanos;
    this.sinceNanos = System.nanoTime();
  }

  /**
   * The channel for the next call. An earlier failed attempt does not delay it.
   *
   * @param leastNanos a running attempt gets at least this time
   */
  synchronized ManagedChannel forCall(long leastNanos) {
    long now = System.nanoTime();
    switch (channel.getState(false)) {
      case READY, IDLE -> {
        waitNanos = patienceNanos;
        sinceNanos = now;
      }
      case TRANSIENT_FAILURE -> replace(now);
      case CONNECTING -> {
        if (now - sinceNanos >= Math.max(waitNanos, leastNanos)) {
          waitNanos = Math.min(2 * waitNanos, longestNanos);
          replace(now);
        }
      }
      case SHUTDOWN -> {
        if (!isClosed) { // Otherwise the caller gets the failure.
          replace(now);
        }
      }
    }
    return channel;
  }

  synchronized boolean isReady() {
    return channel.getState(false) == ConnectivityState.READY;
  }

  private void replace(long nowNanos) {
    sinceNanos = nowNanos;
    ManagedChannel before = channel;
    channel = open.get();
    // It is not connected: its waiting calls end with UNAVAILABLE. They may do so at once and on
    // this thread, and their callers may ask for a channel again: they must get the new one.
    replaced = before;
    before.shutdownNow();
  }

  /** Accepts no further calls, and closes once the current ones have ended. */
  synchronized void shutdown() {
    isClosed = true;
    channel.shutdown();
  }

  /** Ends all calls at once. */
  synchronized void shutdownNow() {
    isClosed = true;
    channel.shutdownNow();
  }

  /** Waits until nothing uses the event loop, or this time has passed. */
  void awaitEnd(long atNanos) throws InterruptedException {
    for (ManagedChannel each : channels()) {
      boolean unused = each.awaitTermination(atNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private synchronized List<ManagedChannel> channels() {
    return replaced == null ? List.of(channel) : List.of(channel, replaced);
  }
}
