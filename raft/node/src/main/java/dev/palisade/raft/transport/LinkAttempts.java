package dev.palisade.raft.transport;

import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.detect.LinkErrors.Cause;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.ssl.SSLException;

/**
 * The attempts of one link to connect: how long it waits before and during the next one, and why
 * earlier ones failed. Guarded by the link's lock, except for {@link #errors}.
 */
final class LinkAttempts {
  private static final long MIN_BACKOFF_MILLIS = 50;
  private static final long MAX_BACKOFF_MILLIS = 1_000;

  /**
   * If the peer does not send its greeting within this time, the stream gets a new connection. The
   * connect timeout covers only TCP's handshake. Packets lost right after it depend on TCP's
   * retransmission, which after a partition may wait about as long as the partition lasted. But a
   * process that has just started is slow, and both sides still compute the handshakes that a link
   * has given up. So the time is generous, and doubles with each attempt.
   */
  static final long GREETING_MILLIS = 8_000;

  private static final long MAX_GREETING_MILLIS = 32_000;

  private final long firstGreetingMillis;

  private long backoffMillis = MIN_BACKOFF_MILLIS;
  private long greetingMillis;
  private volatile LinkErrors errors = LinkErrors.NONE;

  LinkAttempts(long firstGreetingMillis) {
    this.firstGreetingMillis = firstGreetingMillis;
    greetingMillis = firstGreetingMillis;
  }

  /** How long the next attempt waits for the peer's greeting. */
  long greetingMillis() {
    return greetingMillis;
  }

  void wasNotGreeted() {
    greetingMillis = Math.min(2 * greetingMillis, MAX_GREETING_MILLIS);
  }

  void succeeded() {
    backoffMillis = MIN_BACKOFF_MILLIS;
    greetingMillis = firstGreetingMillis;
  }

  /** An attempt or an open stream failed; returns the milliseconds until the next attempt. */
  long failed(Cause cause) {
    errors = new LinkErrors(errors.count() + 1, cause);
    long delay = ThreadLocalRandom.current().nextLong(backoffMillis / 2, backoffMillis + 1);
    backoffMillis = Math.min(2 * backoffMillis, MAX_BACKOFF_MILLIS);
    return delay;
  }

  /** All failures so far. Any thread. */
  LinkErrors errors() {
    return errors;
  }

  /** What the causes of a failed call say about the connection. */
  static Cause causeOf(Throwable error) {
    for (Throwable each = error; each != null; each = each.getCause()) {
      if (each instanceof UnknownHostException) {
        return Cause.DNS;
      }
      if (each instanceof SSLException) {
        return Cause.TLS;
      }
      if (each instanceof ConnectException
          && String.valueOf(each.getMessage()).contains("refused")) {
        return Cause.REFUSED;
      }
    }
    return Cause.OTHER;
  }
}
