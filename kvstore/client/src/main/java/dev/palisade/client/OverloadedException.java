package dev.palisade.client;

import java.time.Duration;

/**
 * The call was not applied because there is too much to do. The server refused it, the client held
 * it back from an overloaded server, or the client reached its own limits ({@link #inClient()}).
 */
public final class OverloadedException extends RefusedException {
  private static final long serialVersionUID = 1L;

  private final long retryAfterMillis;
  private final boolean inClient;
  private final boolean isDiskFull;

  private OverloadedException(
      String message, long retryAfterMillis, boolean inClient, boolean isDiskFull) {
    super(message);
    this.retryAfterMillis = retryAfterMillis;
    this.inClient = inClient;
    this.isDiskFull = isDiskFull;
  }

  static OverloadedException atServer(String message, long retryAfterMillis, boolean isDiskFull) {
    return new OverloadedException(message, retryAfterMillis, false, isDiskFull);
  }

  static OverloadedException inClient(String message) {
    return new OverloadedException(message, 0, true, false);
  }

  /** How long to wait before another attempt; zero if {@link #inClient()}. */
  public Duration retryAfter() {
    return Duration.ofMillis(retryAfterMillis);
  }

  /** Whether the client's own limits were reached, so that the call was never sent. */
  public boolean inClient() {
    return inClient;
  }

  /** Whether the cluster lacks space, and not time. It still takes reads and deletions. */
  public boolean isDiskFull() {
    return isDiskFull;
  }
}
