package dev.palisade.cli.rig;

import dev.palisade.cli.bench.Pacer;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** An open loop on a thread of its own: starts calls at a fixed rate until it is closed. */
public final class SteadyLoad implements AutoCloseable {
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean isClosed;

  private SteadyLoad() {}

  /**
   * Begins at once.
   *
   * @param call gets the number of the call, from 0 on, and must not wait for its answer
   */
  public static SteadyLoad start(int perSecond, LongConsumer call) {
    SteadyLoad load = new SteadyLoad();
    Thread.ofPlatform().daemon().name("steady-load").start(() -> load.run(perSecond, call));
    return load;
  }

  private void run(int perSecond, LongConsumer call) {
    try {
      Pacer pacer = new Pacer(perSecond);
      for (long number = 0; !isClosed; number++) {
        call.accept(number);
        pacer.awaitTurn(number + 1);
      }
    } catch (InterruptedException | RuntimeException e) {
      ended.completeExceptionally(e);
    } finally {
      ended.complete(null);
    }
  }

  /**
   * Returns once no further call starts.
   *
   * @throws CompletionException if the load ended early because a call threw
   */
  @Override
  public void close() {
    isClosed = true;
    ended.join();
  }
}
