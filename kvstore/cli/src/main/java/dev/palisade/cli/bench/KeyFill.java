package dev.palisade.cli.bench;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Writes every key of a load once, so that reads find something. */
public final class KeyFill {
  private static final int LOADERS = 256;

  /** How often to check whether all keys are written. */
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private KeyFill() {}

  /**
   * Writes keys 0 to {@code keys}, exclusive.
   *
   * @param reason names a failure
   * @throws TimeoutException when a write is never answered
   * @throws IllegalStateException when writes fail; the message says why
   */
  public static void run(
      Workload workload, BenchKeys content, int keys, Function<Throwable, String> reason)
      throws InterruptedException, TimeoutException {
    run(number -> workload.create(BenchKeys.key(number), content.value(number)), keys, reason);
  }

  /** The same, with a function that starts to write the key of a number. */
  public static void run(
      IntFunction<CompletionStage<?>> write, int keys, Function<Throwable, String> reason)
      throws InterruptedException, TimeoutException {
    AtomicInteger next = new AtomicInteger();
    Load filling =
        new Load(
            slot -> write.apply(Math.min(next.getAndIncrement(), keys - 1)),
            reason,
            Load.Progress.NONE);
    while (next.get() < keys) {
      LoadResult result = ClosedLoop.run(LOADERS, SLICE_NANOS, filling);
      if (result.failed() > 0) {
        throw new IllegalStateException("could not write the keys: " + result.errors());
      }
    }
  }
}
