package dev.palisade.internal.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The checked contents of {@link TlsFiles}.
 *
 * @param keys the program's own, then the one for dialling if that is another; empty for a client
 *     without a certificate
 * @param authorities accepts what the authorities may vouch for
 * @param monitoring the CAs that vouch only for monitors; null if there are none
 * @param revoked the lists of revoked certificates
 * @param dropsExpired whether a CA counts only while it is valid; the JDK ignores its dates
 */
record Credentials(
    List<CertifiedKey> keys,
    Authorities authorities,
    @Nullable Authorities monitoring,
    List<RevocationList> revoked,
    boolean dropsExpired) {

  /**
   * Checks the contents.
   *
   * @throws IOException if something is wrong with them; the message says what
   */
  static Credentials of(TlsFiles files, TlsFiles.Contents contents, TlsRules rules)
      throws IOException {
    try {
      List<CertifiedKey> keys = new ArrayList<>();
      for (TlsFiles.Pair pair :
          Stream.of(files.own(), files.dialling()).filter(Objects::nonNull).toList()) {
        keys.add(CertifiedKey.of(files, pair, contents));
      }
      KeyStore anchors =
          storeOf(
              files.authorities() == null
                  ? SystemAuthorities.all()
                  : Pem.certificates(
                      files.nameOf(files.authorities()), contents.of(files.authorities())));
      if (files.folder() != null && !keys.isEmpty()) {
        verify(keys.get(0).chain(), anchors);
      }
      boolean isByPath = files.folder() == null && files.authorities() != null;
      Authorities authorities = new Authorities(trusting(anchors), rules.acceptsAsEtcd());
      Authorities monitoring = monitoringOf(files, contents, authorities);
      return new Credentials(List.copyOf(keys), authorities, monitoring, List.of(), isByPath)
          .alsoRefusing(files, contents);
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificates cannot be used: " + e.getMessage(), e);
    }
  }

  private static @Nullable Authorities monitoringOf(
      TlsFiles files, TlsFiles.Contents contents, Authorities ofClients) throws IOException {
    String text = contents.of(files.monitoring());
    if (text.isBlank()) {
      return null;
    }
    String file = files.nameOf(files.monitoring());
    Authorities monitoring =
        new Authorities(trusting(Pem.certificates(file, text)), ofClients.acceptsAsEtcd());
    Optional<String> shared = monitoring.sharedWith(ofClients);
    if (shared.isPresent()) {
      throw new IOException(
          "the CA %s in %s is also in %s, or above or below one of those; give monitoring a CA of its own"
              .formatted(shared.get(), file, files.nameOf(files.authorities())));
    }
    return monitoring;
  }

  static Credentials selfSigned(CertifiedKey key) {
    return new Credentials(
        List.of(key), new Authorities(trusting(key.chain()), false), null, List.of(), false);
  }

  /** These credentials, which also trust the own certificate and the CAs in its file. */
  Credentials alsoTrustingItself() {
    return new Credentials(
        keys, authoritiesOf(both(own().chain(), trusted())), monitoring, revoked, dropsExpired);
  }

  /** The authorities for a handshake at this time. */
  Authorities authoritiesAt(Instant now) throws CertificateException {
    if (!dropsExpired) {
      return authorities;
    }
    List<X509Certificate> all = trusted();
    List<X509Certificate> valid =
        all.stream().filter(each -> CertificatePath.isValidAt(each, now)).toList();
    if (valid.isEmpty()) {
      throw new CertificateException("every trusted CA has expired, or is not valid yet");
    }
    return valid.size() == all.size() ? authorities : authoritiesOf(valid);
  }

  /** The CAs of monitoring if one of them is above this chain, which may still be invalid. */
  Optional<Authorities> monitoringAbove(X509Certificate[] chain) {
    return Optional.ofNullable(monitoring)
        .filter(each -> !CertificatePath.all(Arrays.asList(chain), each.trusted()).isEmpty());
  }

  /** Whether the holder of this chain may read only metrics and health checks. */
  boolean isOfMonitor(X509Certificate[] chain) throws CertificateException {
    return chain.length > 0
        && (CertificateName.namesMonitor(chain[0]) || monitoringAbove(chain).isPresent());
  }

  /** The CAs of clients and those of monitors. */
  List<X509Certificate> allAuthorities() {
    return monitoring == null ? trusted() : both(trusted(), monitoring.trusted());
  }

  private Authorities authoritiesOf(List<X509Certificate> anchors) {
    return new Authorities(trusting(anchors), authorities.acceptsAsEtcd());
  }

  CertifiedKey own() {
    return keys.get(0);
  }

  CertifiedKey dialling() {
    return keys.get(keys.size() - 1);
  }

  /** All certificates that this program shows. */
  List<X509Certificate> chains() {
    return keys.stream().flatMap(key -> key.chain().stream()).toList();
  }

  private List<X509Certificate> trusted() {
    return authorities.trusted();
  }

  /** Of the own certificate and those of the CAs above it, the one that expires first. */
  X509Certificate firstToExpire() {
    return withAuthorities(chains()).stream()
        .min(Comparator.comparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  /** These credentials, which also refuse what the lists in these contents revoke. */
  Credentials alsoRefusing(TlsFiles files, TlsFiles.Contents contents) throws IOException {
    List<RevocationList> lists =
        RevocationList.read(files, contents, both(chains(), allAuthorities()));
    return new Credentials(keys, authorities, monitoring, both(revoked, lists), dropsExpired);
  }

  /**
   * Refuses a revoked certificate.
   *
   * @throws CertificateException if one of them is revoked, or a CA above them
   */
  void requireNotRevoked(X509Certificate[] certificates) throws CertificateException {
    if (revoked.isEmpty()) {
      return;
    }
    List<X509Certificate> all = withAuthorities(Arrays.asList(certificates));
    for (RevocationList list : revoked) {
      for (X509Certificate each : all) {
        if (list.revokes(each, all)) {
          throw new CertificateException(
              "the certificate of " + each.getSubjectX500Principal() + " was revoked");
        }
      }
    }
  }

  /**
   * Adds the trusted CAs above these certificates: nobody has to show an intermediate that is in
   * {@code ca.crt}. Of a CA that was renewed with the same key, the latest certificate counts.
   */
  private List<X509Certificate> withAuthorities(List<X509Certificate> shown) {
    List<X509Certificate> all = new ArrayList<>(shown);
    List<X509Certificate> trusted = allAuthorities();
    for (int i = 0; i < all.size(); i++) {
      X509Certificate issued = all.get(i);
      trusted.stream()
          .filter(each -> CertificatePath.hasIssued(each, issued))
          .max(Comparator.comparing(X509Certificate::getNotAfter))
          .filter(each -> !all.contains(each))
          .ifPresent(all::add);
    }
    return all;
  }

  private static <T> List<T> both(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  /** The own certificate is checked as others will check it. */
  private static void verify(List<X509Certificate> chain, KeyStore anchors)
      throws GeneralSecurityException {
    X509CertSelector own = new X509CertSelector();
    own.setCertificate(chain.get(0));
    PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, own);
    parameters.setRevocationEnabled(false);
    parameters.addCertStore(
        CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
    try {
      CertPathBuilder.getInstance("PKIX").build(parameters);
    } catch (CertPathBuilderException e) {
      throw new CertificateException(
          "no valid chain leads from the issuer %s to a CA in %s; %s must hold the certificate, then every intermediate one"
              .formatted(
                  chain.get(0).getIssuerX500Principal(),
                  TlsFolder.AUTHORITIES,
                  TlsFolder.CERTIFICATE),
          e);
    }
  }

  private static KeyStore storeOf(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (int i = 0; i < authorities.size(); i++) {
      store.setCertificateEntry("ca-" + i, authorities.get(i));
    }
    return store;
  }

  private static X509ExtendedTrustManager trusting(List<X509Certificate> anchors) {
    try {
      return trusting(storeOf(anchors));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK cannot check certificates: " + e.getMessage(), e);
    }
  }

  /** Null stands for the CAs of the JDK. */
  static X509ExtendedTrustManager trusting(@Nullable KeyStore anchors)
      throws GeneralSecurityException {
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(anchors);
    for (TrustManager each : factory.getTrustManagers()) {
      if (each instanceof X509ExtendedTrustManager manager) {
        return manager;
      }
    }
    throw new GeneralSecurityException("this JDK has no X.509 trust manager");
  }
}
