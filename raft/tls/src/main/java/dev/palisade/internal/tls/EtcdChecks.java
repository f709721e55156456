package dev.palisade.internal.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What Go's crypto/x509, and so etcd, demands of a path beyond the limits of its CAs. Unlike the
 * JDK, it ignores the holder's key usage, Netscape's types and the ids of keys, and never takes a
 * common name for a host.
 */
final class EtcdChecks {
  private static final String POLICY_CONSTRAINTS = "2.5.29.36";

  private static final Set<String> MAY_BE_CRITICAL =
      Set.of(
          "2.5.29.15", // key usage
          HolderNames.ALTERNATIVE_NAMES,
          "2.5.29.19", // basic constraints
          "2.5.29.31", // distribution points of revocation lists
          "2.5.29.32", // policies
          "2.5.29.33", // policy mappings
          POLICY_CONSTRAINTS,
          "2.5.29.37", // extended key usage
          "2.5.29.54"); // inhibit any policy

  private static final Pattern SIGNATURES =
      Pattern.compile("SHA(256|384|512)with(RSA|ECDSA)|RSASSA-PSS|Ed25519");
  private static final int LEAST_RSA_BITS = 1_024;

  private EtcdChecks() {}

  /**
   * @param host the holder's dialled host, if it has to prove one
   */
  static void check(CertificatePath path, Usage usage, @Nullable String host)
      throws GeneralSecurityException {
    usage.requireOf(path.holder());
    if (host != null && !HolderNames.covers(path.holder(), host)) {
      throw refusal(path.holder(), "lacks the host " + host);
    }
    for (X509Certificate each : path.certificates()) {
      each.checkValidity();
      requireKnownExtensions(each);
      if (each.getPublicKey() instanceof RSAPublicKey key
          && key.getModulus().bitLength() < LEAST_RSA_BITS) {
        throw refusal(each, "has a key of less than " + LEAST_RSA_BITS + " bits");
      }
    }
    for (X509Certificate each : path.belowTrusted()) {
      if (!SIGNATURES.matcher(each.getSigAlgName()).matches()) {
        throw refusal(each, "is signed with " + each.getSigAlgName());
      }
    }
    if (path.belowTrusted().stream()
        .anyMatch(each -> each.getExtensionValue(POLICY_CONSTRAINTS) != null)) {
      requirePolicies(path);
    }
  }

  private static void requireKnownExtensions(X509Certificate certificate)
      throws CertificateException {
    Set<String> critical = certificate.getCriticalExtensionOIDs();
    for (String id : critical == null ? Set.<String>of() : critical) {
      if (!MAY_BE_CRITICAL.contains(id)
          && !(id.equals(NameConstraints.EXTENSION)
              && NameConstraints.areUnderstood(certificate))) {
        throw refusal(certificate, "has the unsupported critical extension " + id);
      }
    }
  }

  /** Outside TLS, the JDK follows the policies of a path without looking at the holder's usages. */
  private static void requirePolicies(CertificatePath path) throws GeneralSecurityException {
    PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(path.trusted(), null)));
    parameters.setRevocationEnabled(false);
    parameters.setPolicyQualifiersRejected(false);
    CertPathValidator.getInstance("PKIX")
        .validate(
            CertificateFactory.getInstance("X.509").generateCertPath(path.belowTrusted()),
            parameters);
  }

  private static CertificateException refusal(X509Certificate certificate, String flaw) {
    return new CertificateException(
        "the certificate of " + certificate.getSubjectX500Principal() + " " + flaw);
  }
}
