package dev.palisade.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.tls.issue.CertificateAuthority;
import dev.palisade.internal.tls.issue.CertificateAuthority.Validity;
import dev.palisade.internal.tls.issue.Subject;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryNotesTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

  @Test
  void warnsOnceAtThirtySevenAndOneDaysAndAtTheEnd() throws Exception {
    assertThat(daysWithWarning(365)).containsExactly(335, 358, 364, 365);
  }

  @Test
  void aCertificateOfDaysIsRenewedByAProgramAndGivesNoEarlyWarning() throws Exception {
    assertThat(daysWithWarning(2)).containsExactly(1, 2);
    assertThat(daysWithWarning(1)).containsExactly(1);
  }

  private static List<Integer> daysWithWarning(int validDays) throws Exception {
    Validity validity = Validity.from(NOW, Duration.ofDays(validDays));
    X509Certificate certificate =
        CertificateAuthority.create(7, validity)
            .issue(new Subject(CertificateName.ofNode(7, 1), List.of()), validity)
            .certificate();
    ExpiryNotes notes = new ExpiryNotes();
    List<Integer> days = new ArrayList<>();
    for (int day = 0; day <= validDays + 2; day++) {
      if (notes.isDue(certificate, NOW.plus(Duration.ofDays(day)))) {
        days.add(day);
      }
    }
    return days;
  }
}
