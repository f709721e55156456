package dev.palisade.kv.server.port;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** Runs a tick every 10 ms, or every 100 ms while there is nothing to do. Thread-safe. */
final class Ticks {
  static final long TICK_MILLIS = 10;
  static final long REST_MILLIS = 100;

  private final Runnable tick;
  private final BooleanSupplier mayRest;
  private final ObjLongConsumer<Runnable> timer;

  /** True during a rest. The thread that clears it starts the next tick. */
  private volatile @Nullable AtomicBoolean rest;

  /**
   * @param timer runs work after so many milliseconds, always on the same thread
   */
  Ticks(Runnable tick, BooleanSupplier mayRest, ObjLongConsumer<Runnable> timer) {
    this.tick = tick;
    this.mayRest = mayRest;
    this.timer = timer;
  }

  void start() {
    timer.accept(this::run, TICK_MILLIS);
  }

  /** Ends a rest, because a call has begun whose deadline may be near. */
  void wake() {
    AtomicBoolean isResting = rest;
    if (isResting != null && isResting.get() && isResting.getAndSet(false)) {
      start();
    }
  }

  private void run() {
    tick.run();
    AtomicBoolean isResting = new AtomicBoolean(true);
    rest = isResting; // Before the question, so that a call in between ends this rest.
    if (mayRest.getAsBoolean()) {
      timer.accept(() -> endRest(isResting), REST_MILLIS);
    } else {
      wake();
    }
  }

  private void endRest(AtomicBoolean isResting) {
    if (isResting.getAndSet(false)) {
      run();
    }
  }
}
