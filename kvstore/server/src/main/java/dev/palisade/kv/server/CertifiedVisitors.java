package dev.palisade.kv.server;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.admin.Visitors;
import dev.palisade.kv.http.Request;
import dev.palisade.kv.server.config.SecurityConfig;
import dev.palisade.kv.server.port.ShownCertificate;
import dev.palisade.kv.server.port.SubjectSpellings;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * With TLS, a visitor of the admin port must show a certificate of this cluster. While roles are
 * enforced, it must be a monitor's or belong to a principal. Without TLS, or if it only encrypts,
 * there is nothing to check. Thread-safe.
 */
record CertifiedVisitors(
    @Nullable Tls tls, Supplier<Policy> policy, SecurityConfig security, SubjectSpellings spellings)
    implements Visitors {
  CertifiedVisitors(@Nullable Tls tls, Supplier<Policy> policy, SecurityConfig security) {
    this(tls, policy, security, new SubjectSpellings());
  }

  @Override
  public Optional<String> refusal(Request request) {
    SSLSession session = request.session();
    if (tls == null
        || session == null
        || security.clients() == SecurityConfig.Clients.NOTHING
        || tls.isMonitor(session)) {
      return Optional.empty();
    }
    Proof shown = ShownCertificate.of(session, security.isCommonNameUser());
    if (shown.equals(Proof.NOTHING)) {
      return Optional.of(
          "this page needs the certificate of a monitor or a client, for example: curl --cert tls.crt --key tls.key"
              + " --cacert ca.crt");
    }
    Policy now = policy.get();
    return now.isEnforced() && !now.isKnown(now.callerOf(spellings.respell(shown, now)))
        ? Optional.of(
            "this cluster serves only its principals, and the certificate does not belong to one")
        : Optional.empty();
  }
}
