package dev.palisade.cli.rig;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats a call that the cluster refuses as overloaded. A leader refuses a part of a burst, and
 * while millions of keys are written, a node is bound to stall now and then.
 *
 * @param refusal the exception of a refused call
 * @param pause between two attempts
 * @param attempts at least 1
 */
public record Retries(Class<? extends RuntimeException> refusal, Duration pause, int attempts) {
  /** Fails as the last attempt did, or at once for any other reason than the refusal. */
  public <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
    return attempt(call, attempts);
  }

  private <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> call, int left) {
    return call.get()
        .exceptionallyCompose(
            failure -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              if (left == 1 || !refusal.isInstance(cause)) {
                return CompletableFuture.failedFuture(failure);
              }
              // Not on the common pool, which has only one thread on two cores.
              Executor later =
                  CompletableFuture.delayedExecutor(
                      pause.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
              return CompletableFuture.runAsync(() -> {}, later)
                  .thenCompose(_ -> attempt(call, left - 1));
            });
  }
}
