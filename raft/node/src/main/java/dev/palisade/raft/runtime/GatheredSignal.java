package dev.palisade.raft.runtime;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A signal that one event loop sends only after it has read all of its connections, so that the
 * calls of one pass become one batch. Other threads send it at once. Thread-safe.
 */
final class GatheredSignal implements Runnable {
  private final Runnable signal;
  private volatile @Nullable EventExecutor gatherer;

  /** Only that loop touches it. */
  private boolean isQueued;

  GatheredSignal(Runnable signal) {
    this.signal = signal;
  }

  void gatherOn(EventExecutor loop) {
    gatherer = loop;
  }

  @Override
  public void run() {
    EventExecutor loop = gatherer;
    if (loop == null || !loop.inEventLoop()) {
      signal.run();
    } else if (!isQueued) {
      isQueued = true;
      try {
        loop.execute(this::send);
      } catch (RejectedExecutionException ending) {
        send();
      }
    }
  }

  private void send() {
    isQueued = false;
    signal.run();
  }
}
