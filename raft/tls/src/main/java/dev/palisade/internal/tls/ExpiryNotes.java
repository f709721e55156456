package dev.palisade.internal.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/**
 * Says when to warn that a certificate expires: 30, 7 and 1 days before, and when it has expired.
 * Each once. A certificate that lives only for days is renewed by a program, so the earlier
 * warnings do not apply to it. For one thread.
 */
final class ExpiryNotes {
  private static final int[] DAYS = {30, 7, 1, 0};

  private int given;

  /** Whether a warning has become due since the last call. */
  boolean isDue(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
    Duration left = Duration.between(now, end);
    int reached = 0;
    for (int i = 0; i < DAYS.length; i++) {
      Duration before = Duration.ofDays(DAYS[i]);
      if (left.compareTo(before) <= 0 && life.compareTo(before.multipliedBy(2)) > 0) {
        reached = i + 1;
      }
    }
    boolean isNew = reached > given;
    given = Math.max(given, reached);
    return isNew;
  }
}
