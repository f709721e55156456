package dev.palisade.client;

import dev.palisade.client.internal.transport.WatchDispatcher;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** The open views of one client. Thread-safe. */
final class Views {
  static final long DEFAULT_MAX_BYTES = 64 << 20;

  private final Calls calls;
  private final WatchDispatcher watches;
  private final Set<View> open = ConcurrentHashMap.newKeySet();

  /** A thread for each busy listener, so that none delays another, or the news of a lost lock. */
  private final Executor listeners =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "palisade-views");
            thread.setDaemon(true);
            return thread;
          });

  private volatile boolean closed;

  Views(Calls calls, WatchDispatcher watches) {
    this.calls = calls;
    this.watches = watches;
  }

  View open(KeyRange range, long maxBytes) {
    if (maxBytes < 1) {
      throw new IllegalArgumentException("maxBytes must be at least 1, was " + maxBytes);
    }
    View view = new View(calls, watches, range, maxBytes, listeners, open::remove);
    open.add(view);
    if (closed) {
      view.clientClosed();
    }
    try {
      view.load();
      return view;
    } catch (RuntimeException failure) {
      view.close();
      throw failure;
    }
  }

  void close() {
    closed = true;
    open.forEach(View::clientClosed);
  }
}
