package dev.palisade.internal.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates, keys and revocation lists from the text of a file (RFC 7468), in which each
 * character is one byte. Text around the blocks, and blocks of other kinds, do not matter.
 */
public final class Pem {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");

  private record Block(String label, String body) {
    byte[] der() {
      return Base64.getMimeDecoder().decode(body);
    }
  }

  private Pem() {}

  /** At least one certificate, in the order of the file. */
  public static List<X509Certificate> certificates(String file, String text) throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      for (byte[] der : encoded(file, text, "(X509 )?CERTIFICATE|PKCS7")) {
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(der))
            .forEach(each -> found.add((X509Certificate) each));
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(file + " holds no valid certificate: " + e.getMessage(), e);
    }
    if (found.isEmpty()) {
      throw new IOException(file + " holds no certificate in PEM (BEGIN CERTIFICATE)");
    }
    return List.copyOf(found);
  }

  /** The revocation lists; none only if the text is blank. */
  static List<X509CRL> lists(String file, String text) throws IOException {
    List<X509CRL> found = new ArrayList<>();
    try {
      for (byte[] der : encoded(file, text, "X509 CRL|PKCS7")) {
        CertificateFactory.getInstance("X.509")
            .generateCRLs(new ByteArrayInputStream(der))
            .forEach(each -> found.add((X509CRL) each));
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(file + " holds no valid list: " + e.getMessage(), e);
    }
    if (found.isEmpty() && !text.isBlank()) {
      throw new IOException(file + " holds no list in PEM (BEGIN X509 CRL) or DER");
    }
    return List.copyOf(found);
  }

  /** The first private key, in PKCS #8, PKCS #1 or SEC 1. */
  static PrivateKey key(String file, String text, PublicKey certified) throws IOException {
    Block block =
        blocks(file, text).stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(
                () ->
                    new IOException(
                        file
                            + " holds no key in PEM (BEGIN PRIVATE KEY, BEGIN RSA PRIVATE KEY or"
                            + " BEGIN EC PRIVATE KEY)"));
    if (block.label().startsWith("ENCRYPTED") || block.body().contains(",ENCRYPTED")) {
      throw new IOException("the key in " + file + " is encrypted; decrypt it with 'openssl pkey'");
    }
    try {
      byte[] der = block.label().equals("PRIVATE KEY") ? block.der() : pkcs8(block, certified);
      return KeyFactory.getInstance(certified.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(der));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      // Without the cause, whose message could show a part of the key.
      throw new IOException(
          "the key in %s is not a valid %s key, as its certificate needs it"
              .formatted(file, certified.getAlgorithm()));
    }
  }

  /** PKCS #8 is a version, the algorithm as the public key names it, and the traditional form. */
  private static byte[] pkcs8(Block traditional, PublicKey certified) {
    ByteArrayOutputStream fields = new ByteArrayOutputStream();
    fields.writeBytes(DerValue.of(DerValue.INTEGER, new byte[1]));
    byte[] algorithm = DerValue.content(DerValue.content(certified.getEncoded()));
    fields.writeBytes(DerValue.of(DerValue.SEQUENCE, algorithm));
    fields.writeBytes(DerValue.of(DerValue.OCTETS, traditional.der()));
    return DerValue.of(DerValue.SEQUENCE, fields.toByteArray());
  }

  /** The blocks with such a label; the file itself if it is in DER. */
  private static List<byte[]> encoded(String file, String text, String labels) throws IOException {
    List<Block> blocks = blocks(file, text);
    if (blocks.isEmpty() && !text.isEmpty() && text.charAt(0) == DerValue.SEQUENCE) {
      return List.of(text.getBytes(StandardCharsets.ISO_8859_1));
    }
    return blocks.stream().filter(each -> each.label().matches(labels)).map(Block::der).toList();
  }

  private static List<Block> blocks(String file, String bytes) throws IOException {
    String text = bytes.replace("\0", ""); // What remains of UTF-16 is ASCII.
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    while (begin.find()) {
      String label = begin.group(1);
      int end = text.indexOf("-----", begin.end());
      if (!text.startsWith("-----END " + label + "-----", end)) {
        throw new IOException("%s is cut off: BEGIN %s has no END".formatted(file, label));
      }
      blocks.add(new Block(label, text.substring(begin.end(), end)));
    }
    return blocks;
  }
}
