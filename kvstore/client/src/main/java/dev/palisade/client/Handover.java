package dev.palisade.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Passes a resource to a caller, and gives it back if the caller has cancelled in the meantime. */
final class Handover {
  private Handover() {}

  /**
   * A future with what {@code make} creates from the result of {@code source}.
   *
   * @param giveBack what happens to it if the caller has ended the returned future
   */
  static <S, T> CompletableFuture<T> of(
      CompletableFuture<S> source, Function<S, T> make, Consumer<T> giveBack) {
    CompletableFuture<T> result = new CompletableFuture<>();
    source.whenComplete(
        (value, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
            return;
          }
          T made;
          try {
            made = make.apply(value);
          } catch (Throwable thrown) {
            result.completeExceptionally(thrown);
            return;
          }
          if (!result.complete(made)) {
            giveBack.accept(made);
          }
        });
    return result;
  }

  /**
   * Gives up a resource for which a caller no longer waits. Cancelling is not enough: the resource
   * may have arrived since the caller was interrupted, and the client would renew it permanently.
   */
  static <T> void abandon(CompletableFuture<T> pending, Consumer<T> giveBack) {
    if (!pending.cancel(false)) {
      var unused = pending.thenAccept(giveBack);
    }
  }
}
