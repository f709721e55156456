package dev.palisade.application;

import java.util.concurrent.CompletableFuture;

/**
 * Callbacks outside the client's packages, as an application has them. The log names a callback
 * only once a minute, so each test of the log has its own.
 */
public record BlockingCallbacks(
    CompletableFuture<Boolean> blocks, CompletableFuture<Boolean> mayReturn) {
  public boolean block(Object unused) {
    blocks.complete(true);
    return mayReturn.join();
  }

  public boolean named(Object answer) {
    return block(answer);
  }

  public boolean alone(Object answer) {
    return block(answer);
  }
}
