package dev.palisade.client;

import dev.palisade.client.internal.engine.KeyTree;
import dev.palisade.client.internal.engine.ViewState;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Brings one listener up to date. It keeps only what the listener saw last and what is newest, so a
 * slow listener needs no queue. Thread-safe.
 */
final class ViewDelivery {
  private record News(ViewState state, @Nullable RefusedException problem) {
    boolean hasProblemOf(@Nullable News other) {
      return Objects.equals(kindOf(this), kindOf(other));
    }

    private static @Nullable Class<?> kindOf(@Nullable News news) {
      return news == null || news.problem == null ? null : news.problem.getClass();
    }
  }

  final ViewListener listener;
  private final Executor threads;
  private @Nullable News newest;
  private @Nullable News told;
  private boolean running;
  private volatile boolean cancelled;

  ViewDelivery(ViewListener listener, Executor threads) {
    this.listener = listener;
    this.threads = threads;
  }

  /** Replaces whatever the listener has not got yet. */
  synchronized void offer(ViewState state, @Nullable RefusedException problem) {
    newest = new News(state, problem);
    deliverSoon();
  }

  void cancel() {
    cancelled = true;
  }

  private synchronized void deliverSoon() {
    News before = told;
    News next = newest;
    if (running || cancelled || next == null) {
      return;
    }
    if (before == null || before.state.keys() != next.state.keys() || !next.hasProblemOf(before)) {
      threads.execute(() -> deliver(before, next));
      running = true;
      told = next;
    }
  }

  /** Each step runs whatever the one before it throws. */
  private void deliver(@Nullable News before, News next) {
    try {
      tellChanges(before, next);
    } finally {
      try {
        tellTouch(before, next);
      } finally {
        delivered();
      }
    }
  }

  private void tellChanges(@Nullable News before, News next) {
    ViewSnapshot now = new ViewSnapshot(next.state.keys(), next.state.revision());
    List<Changes.Change> changes = now.since(before == null ? KeyTree.EMPTY : before.state.keys());
    if (!cancelled && (before == null || !changes.isEmpty())) {
      listener.onChange(now, changes);
    }
  }

  private void tellTouch(@Nullable News before, News next) {
    if (cancelled || next.hasProblemOf(before)) {
      return;
    }
    if (next.problem == null) {
      listener.onBackInTouch();
    } else {
      listener.onOutOfTouch(next.problem);
    }
  }

  private synchronized void delivered() {
    running = false;
    deliverSoon();
  }
}
