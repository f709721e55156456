package dev.palisade.internal.tls.issue;

import dev.palisade.internal.tls.CertificateName;
import dev.palisade.internal.tls.RevokedHolders;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Signs certificates with a key on the curve P-256. */
public final class CertificateAuthority {
  /** A certificate and its key. */
  public record Issued(X509Certificate certificate, PrivateKey key) {
    /** Without the key. */
    @Override
    public String toString() {
      return certificate.getSubjectX500Principal().getName();
    }
  }

  /** Both bounds included. */
  public record Validity(Instant from, Instant until) {
    /** The clocks of other machines may be behind. */
    private static final Duration SKEW = Duration.ofHours(1);

    /** Valid from now on, for this long. */
    public static Validity from(Instant now, Duration life) {
      return new Validity(now.minus(SKEW), now.plus(life));
    }
  }

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final byte[] ECDSA_WITH_SHA256 = Der.sequence(Der.id("1.2.840.10045.4.3.2"));
  private static final int KEY_ID_BYTES = 20;
  private static final int RANDOM_SERIAL_BITS = 96;

  private final X509Certificate certificate;
  private final PrivateKey key;

  /** An existing authority. */
  public CertificateAuthority(X509Certificate certificate, PrivateKey key) {
    this.certificate = certificate;
    this.key = key;
  }

  /** A new authority for one cluster, whose id is in its certificate. */
  public static CertificateAuthority create(long clusterId, Validity validity)
      throws GeneralSecurityException {
    KeyPair pair = newKey();
    byte[] mark = new byte[4];
    RANDOM.nextBytes(mark);
    X500Principal name =
        new X500Principal(
            "CN=Palisade cluster %d CA %s".formatted(clusterId, HexFormat.of().formatHex(mark)));
    List<byte[]> extensions =
        List.of(
            critical("2.5.29.19", Der.sequence(Der.truth())), // May sign certificates,
            critical("2.5.29.15", Der.bits(1, (byte) 0x06)), // and lists of revoked ones.
            extension("2.5.29.17", Der.sequence(uri("spiffe://" + clusterId))),
            extension("2.5.29.14", Der.octets(keyId(pair.getPublic()))));
    X509Certificate certificate =
        sign(
            new ToSign(name, name, validity, pair.getPublic(), extensions),
            BigInteger.ZERO,
            pair.getPrivate());
    return new CertificateAuthority(certificate, pair.getPrivate());
  }

  /** A new key with a certificate that no CA has signed, and that names nobody. */
  public static Issued selfSigned(Validity validity) throws GeneralSecurityException {
    KeyPair pair = newKey();
    X500Principal name = new X500Principal("O=Palisade");
    List<byte[]> extensions = List.of(critical("2.5.29.19", Der.sequence()));
    ToSign parts = new ToSign(name, name, validity, pair.getPublic(), extensions);
    return new Issued(sign(parts, BigInteger.ZERO, pair.getPrivate()), pair.getPrivate());
  }

  /** A new key with a certificate for it. */
  public Issued issue(Subject subject, Validity validity) throws GeneralSecurityException {
    return issue(subject, validity, BigInteger.ZERO);
  }

  /** The same, with at least this serial number, whatever the clock says. */
  Issued issue(Subject subject, Validity validity, BigInteger leastSerial)
      throws GeneralSecurityException {
    boolean isNode = subject.name().kind() == CertificateName.Kind.NODE;
    List<byte[]> names = new ArrayList<>(List.of(uri(subject.name().uri())));
    subject.hosts().forEach(host -> names.add(host(host)));
    X500Principal named =
        new X500Principal(
            "CN=%s %s of Palisade cluster %d"
                .formatted(
                    subject.name().kind().word(),
                    subject.name().name(),
                    subject.name().clusterId()));
    return certify(named, names, isNode, validity, leastSerial);
  }

  /** A certificate without a URI, as other CAs issue them. With hosts, it is a server's too. */
  public Issued issue(X500Principal holder, List<String> hosts, Validity validity)
      throws GeneralSecurityException {
    List<byte[]> names = hosts.stream().map(CertificateAuthority::host).toList();
    return certify(holder, names, !hosts.isEmpty(), validity, BigInteger.ZERO);
  }

  private Issued certify(
      X500Principal holder,
      List<byte[]> names,
      boolean isServer,
      Validity validity,
      BigInteger leastSerial)
      throws GeneralSecurityException {
    KeyPair pair = newKey();
    byte[] client = Der.id("1.3.6.1.5.5.7.3.2");
    byte[] uses =
        isServer ? Der.sequence(Der.id("1.3.6.1.5.5.7.3.1"), client) : Der.sequence(client);
    List<byte[]> extensions =
        List.of(
            critical("2.5.29.19", Der.sequence()), // Signs no certificates.
            critical("2.5.29.15", Der.bits(7, (byte) 0x80)), // Signs handshakes.
            extension("2.5.29.37", uses),
            names.isEmpty()
                ? new byte[0]
                : extension("2.5.29.17", Der.sequence(names.toArray(byte[][]::new))),
            extension(
                "2.5.29.35", Der.sequence(Der.implicit(0, keyId(certificate.getPublicKey())))));

    return new Issued(
        sign(
            new ToSign(
                certificate.getSubjectX500Principal(),
                holder,
                validity,
                pair.getPublic(),
                extensions),
            leastSerial,
            key),
        pair.getPrivate());
  }

  /**
   * Serial numbers rise with time, so that one number tells what was issued before a revocation.
   * Those of version 0.1.0 have 127 random bits, and are below all of these.
   */
  static BigInteger firstSerialAt(Instant time) {
    return BigInteger.valueOf(time.toEpochMilli()).shiftLeft(RANDOM_SERIAL_BITS);
  }

  /** A signed list of revoked certificates, in DER. */
  byte[] revoke(Collection<BigInteger> serials, RevokedHolders holders, Instant now)
      throws GeneralSecurityException {
    byte[][] entries =
        serials.stream()
            .map(serial -> Der.sequence(Der.integer(serial), Der.time(now)))
            .toArray(byte[][]::new);
    byte[] list =
        Der.sequence(
            Der.integer(BigInteger.ONE), // Version 2.
            ECDSA_WITH_SHA256,
            certificate.getSubjectX500Principal().getEncoded(),
            Der.time(now),
            Der.time(certificate.getNotAfter().toInstant()),
            Der.sequence(entries),
            Der.explicit(
                0,
                Der.sequence(
                    extension("2.5.29.20", Der.integer(BigInteger.valueOf(now.toEpochMilli()))),
                    extension(RevokedHolders.EXTENSION, holders.encoded()))));
    return signed(list, key);
  }

  /** Its own certificate. */
  public X509Certificate certificate() {
    return certificate;
  }

  PrivateKey key() {
    return key;
  }

  private record ToSign(
      X500Principal issuer,
      X500Principal holder,
      Validity validity,
      PublicKey key,
      List<byte[]> extensions) {}

  private static X509Certificate sign(ToSign parts, BigInteger leastSerial, PrivateKey with)
      throws GeneralSecurityException {
    BigInteger serial =
        firstSerialAt(Instant.now())
            .max(leastSerial)
            .add(new BigInteger(RANDOM_SERIAL_BITS, RANDOM));
    byte[] body =
        Der.sequence(
            Der.explicit(0, Der.integer(BigInteger.TWO)), // Version 3.
            Der.integer(serial),
            ECDSA_WITH_SHA256,
            parts.issuer().getEncoded(),
            Der.sequence(Der.time(parts.validity().from()), Der.time(parts.validity().until())),
            parts.holder().getEncoded(),
            parts.key().getEncoded(),
            Der.explicit(3, Der.sequence(parts.extensions().toArray(byte[][]::new))));
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(signed(body, with)));
  }

  private static byte[] signed(byte[] body, PrivateKey with) throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(with, RANDOM);
    signature.update(body);
    return Der.sequence(body, ECDSA_WITH_SHA256, Der.bits(0, signature.sign()));
  }

  private static KeyPair newKey() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
    return generator.generateKeyPair();
  }

  /** RFC 7093, the fourth method. */
  private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
    return Arrays.copyOf(hash, KEY_ID_BYTES);
  }

  private static byte[] extension(String id, byte[] value) {
    return Der.sequence(Der.id(id), Der.octets(value));
  }

  private static byte[] critical(String id, byte[] value) {
    return Der.sequence(Der.id(id), Der.truth(), Der.octets(value));
  }

  private static byte[] uri(String uri) {
    return Der.implicit(6, uri.getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] host(String host) {
    if (!Subject.isAddress(host)) {
      return Der.implicit(2, host.getBytes(StandardCharsets.US_ASCII));
    }
    try {
      return Der.implicit(7, InetAddress.getByName(host).getAddress()); // Resolves no name.
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("invalid IP address '" + host + "'", e);
    }
  }
}
