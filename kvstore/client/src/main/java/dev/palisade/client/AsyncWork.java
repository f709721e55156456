package dev.palisade.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs asynchronous work under a lock. The caller never has the handle, so it cannot drop it. */
final class AsyncWork {
  private AsyncWork() {}

  /** See {@link Locks#callAsync}. */
  static <T extends @Nullable Object> CompletableFuture<T> start(
      CompletableFuture<LockHandle> attempt,
      Function<LockHandle, ? extends CompletionStage<T>> work,
      Executor callbacks) {
    CompletableFuture<T> result = new CompletableFuture<>();
    result.whenComplete((value, failure) -> attempt.cancel(false));
    attempt.whenCompleteAsync(
        (held, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
          } else if (result.isDone()) {
            var unused = held.closeAsync();
          } else {
            run(held, work, result);
          }
        },
        callbacks);
    return result;
  }

  private static <T extends @Nullable Object> void run(
      LockHandle held,
      Function<LockHandle, ? extends CompletionStage<T>> work,
      CompletableFuture<T> result) {
    CompletableFuture<T> done =
        CompletableFuture.completedFuture(held)
            .thenCompose(work)
            .thenApply(
                value -> {
                  held.kept().ensureNotLost();
                  return value;
                });
    done.whenComplete(
        (value, failure) ->
            held.kept()
                .releaseSoon()
                .thenRun(
                    () -> {
                      if (failure == null) {
                        result.complete(value);
                      } else {
                        result.completeExceptionally(failure.getCause());
                      }
                    }));
  }
}
