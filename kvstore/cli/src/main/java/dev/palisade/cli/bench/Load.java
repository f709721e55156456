package dev.palisade.cli.bench;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * What a loop runs.
 *
 * @param operation starts one operation, and gets a number from 0 on: in a closed loop that of the
 *     slot, which runs one operation at a time, in an open loop that of the operation; called by
 *     several threads
 * @param reason names a failure for the count of errors
 * @param progress receives the progress of the run
 */
public record Load(
    IntFunction<CompletionStage<?>> operation,
    Function<Throwable, String> reason,
    Progress progress) {
  /** Receives the progress of a run once a second, on one thread. */
  public interface Progress {
    /** Ignores the progress. */
    Progress NONE = (seconds, operations) -> {};

    /**
     * Another second has passed.
     *
     * @param seconds since the run began
     * @param operations that succeeded in the last second
     */
    void second(long seconds, long operations);
  }

  /** Starts an operation; one that cannot be started has failed. */
  CompletableFuture<?> start(int number) {
    try {
      return operation.apply(number).toCompletableFuture();
    } catch (RuntimeException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }
}
