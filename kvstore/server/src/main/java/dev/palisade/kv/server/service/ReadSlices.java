package dev.palisade.kv.server.service;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The pause of one long read: it yields the processor after each millisecond of work. A read may
 * offer a pause for every row, and on a busy machine each yield costs the turns of all other
 * threads.
 */
final class ReadSlices implements Runnable {
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final LongSupplier nanos;
  private final Runnable yieldProcessor;
  private long beganNanos;

  ReadSlices(LongSupplier nanos, Runnable yieldProcessor) {
    this.nanos = nanos;
    this.yieldProcessor = yieldProcessor;
    beganNanos = nanos.getAsLong();
  }

  @Override
  public void run() {
    if (nanos.getAsLong() - beganNanos >= SLICE_NANOS) {
      yieldProcessor.run();
      beganNanos = nanos.getAsLong();
    }
  }
}
