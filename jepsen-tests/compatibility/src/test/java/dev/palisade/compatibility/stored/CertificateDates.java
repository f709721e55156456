package dev.palisade.compatibility.stored;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes a copy of frozen certificates valid on any day. A release issues them for ten years at
 * most. This replaces their two dates and signs them again with the frozen key of the CA; every
 * other byte stays as the release wrote it.
 */
final class CertificateDates {
  private static final Pattern PEM_BODY =
      Pattern.compile("(?<=-----BEGIN [A-Z ]{1,20}-----\n)[^-]+(?=\n-----END)");

  private static final int SEQUENCE = 0x30;
  private static final int BIT_STRING = 0x03;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;

  /** After version, serial number, algorithm and issuer (RFC 5280, §4.1). */
  private static final int VALIDITY_FIELD = 4;

  private CertificateDates() {}

  /** Changes all certificates in a folder that {@code palisade certs} made. */
  static void lift(Path folder) throws IOException, GeneralSecurityException {
    byte[] encodedKey = derOf(bodyOf(Files.readString(folder.resolve("ca/ca.key"))));
    PrivateKey key =
        KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encodedKey));
    Base64.Encoder encoder = Base64.getMimeEncoder(64, new byte[] {'\n'});
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".crt")).toList()) {
        Matcher body = bodyOf(Files.readString(file));
        Files.writeString(
            file, body.replaceFirst(encoder.encodeToString(timeless(derOf(body), key))));
      }
    }
  }

  private static Matcher bodyOf(String pem) throws IOException {
    Matcher body = PEM_BODY.matcher(pem);
    if (!body.find()) {
      throw new IOException("a file of the certificate folder is not in PEM");
    }
    return body;
  }

  private static byte[] derOf(Matcher body) {
    return Base64.getMimeDecoder().decode(body.group());
  }

  private static byte[] timeless(byte[] certificate, PrivateKey key)
      throws GeneralSecurityException {
    List<byte[]> parts = fieldsOf(certificate);
    List<byte[]> fields = fieldsOf(parts.getFirst());
    byte[] from = element(UTC_TIME, List.of(ascii("700101000000Z")));
    byte[] until = element(GENERALIZED_TIME, List.of(ascii("99991231235959Z")));
    fields.set(VALIDITY_FIELD, element(SEQUENCE, List.of(from, until)));
    byte[] signed = element(SEQUENCE, fields);
    Signature signing = Signature.getInstance("SHA256withECDSA");
    signing.initSign(key);
    signing.update(signed);
    byte[] signature = element(BIT_STRING, List.of(new byte[1], signing.sign()));
    return element(SEQUENCE, List.of(signed, parts.get(1), signature));
  }

  /** The elements of a DER sequence, each with its tag and length. */
  private static List<byte[]> fieldsOf(byte[] sequence) {
    List<byte[]> fields = new ArrayList<>();
    int at = 2 + lengthBytes(sequence, 0);
    while (at < sequence.length) {
      int more = lengthBytes(sequence, at);
      int length =
          more == 0 ? sequence[at + 1] : new BigInteger(1, sequence, at + 2, more).intValue();
      int end = at + 2 + more + length;
      fields.add(Arrays.copyOfRange(sequence, at, end));
      at = end;
    }
    return fields;
  }

  private static int lengthBytes(byte[] der, int elementAt) {
    return der[elementAt + 1] < 0 ? der[elementAt + 1] & 0x7f : 0;
  }

  private static byte[] element(int tag, List<byte[]> content) {
    int length = content.stream().mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    content.forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
