package dev.palisade.internal.tls;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.HexFormat;

/** A certificate around any bytes for its names. All have one key, and are valid for ever. */
final class DraftCertificate {
  private static final KeyPair KEYS = newKeys();
  private static final byte[] VERSION_3_AND_SERIAL = hex("a003020102" + "020101");
  private static final byte[] SHA256_WITH_ECDSA = hex("300a06082a8648ce3d040302");
  private static final byte[] IS_A_CA = extension(19, hex("30030101ff"));
  private static final byte[] VALIDITY = sequence(time("2000"), time("9999"));

  private final byte[] issuer;
  private final byte[] subject;
  private final byte[] extensions;

  private DraftCertificate(byte[] issuer, byte[] subject, byte[] extensions) {
    this.issuer = issuer;
    this.subject = subject;
    this.extensions = extensions;
  }

  static DraftCertificate ofHolder(byte[] issuer, byte[] subject, byte[] alternativeNames) {
    return new DraftCertificate(issuer, subject, sequence(extension(17, alternativeNames)));
  }

  static DraftCertificate ofCa(byte[] subject, byte[] nameConstraints) {
    return new DraftCertificate(
        subject, subject, sequence(IS_A_CA, extension(30, nameConstraints)));
  }

  DraftCertificate issuedBy(byte[] other) {
    return new DraftCertificate(other, subject, extensions);
  }

  /** With a signature that is malformed, so that nobody spends time on it. */
  byte[] unsigned() {
    return with(new byte[1]);
  }

  byte[] signed() {
    try {
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(KEYS.getPrivate());
      signature.update(content());
      return with(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static byte[] sequence(byte[]... parts) {
    return DerValue.of(DerValue.SEQUENCE, join(parts));
  }

  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }

  private byte[] with(byte[] signature) {
    return sequence(content(), SHA256_WITH_ECDSA, DerValue.of(0x03, join(new byte[1], signature)));
  }

  private byte[] content() {
    return sequence(
        VERSION_3_AND_SERIAL,
        SHA256_WITH_ECDSA,
        issuer,
        VALIDITY,
        subject,
        KEYS.getPublic().getEncoded(),
        DerValue.of(0xA3, extensions));
  }

  /** The extension 2.5.29.N. It is not critical, so the JDK keeps a value that it cannot parse. */
  private static byte[] extension(int number, byte[] value) {
    return sequence(
        hex("0603551d"), new byte[] {(byte) number}, DerValue.of(DerValue.OCTETS, value));
  }

  private static byte[] time(String year) {
    return DerValue.of(0x18, (year + "0101000000Z").getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
