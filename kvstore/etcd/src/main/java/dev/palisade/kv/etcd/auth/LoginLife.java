package dev.palisade.kv.etcd.auth;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * How long a token from Authenticate lasts.
 *
 * @param isFixed whether the time counts from the login, as for etcd's JWTs, or from the last use
 */
public record LoginLife(Duration time, boolean isFixed) {
  /** That of etcd's simple tokens. */
  public static final LoginLife USUAL = new LoginLife(Duration.ofMinutes(5), false);

  /**
   * Until when a token that was valid at this use is certain to last. Expiries are whole seconds.
   */
  public Instant afterUseAt(Instant use) {
    return isFixed ? use.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1) : use.plus(time);
  }
}
