package dev.palisade.internal.tls;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Adds and removes the tag and the length of one ASN.1 value (ITU-T X.690). */
public final class DerValue {
  static final int INTEGER = 0x02;
  static final int OCTETS = 0x04;
  static final int SEQUENCE = 0x30;

  private static final int LONG_FORM = 0x80;

  private DerValue() {}

  /** The content with this tag and its length before it. */
  public static byte[] of(int tag, byte[] content) {
    int lengthBytes =
        content.length < LONG_FORM ? 0 : (BigInteger.valueOf(content.length).bitLength() + 7) / 8;
    ByteBuffer value = ByteBuffer.allocate(2 + lengthBytes + content.length).put((byte) tag);
    value.put((byte) (lengthBytes == 0 ? content.length : LONG_FORM | lengthBytes));
    for (int i = lengthBytes - 1; i >= 0; i--) {
      value.put((byte) (content.length >>> (8 * i)));
    }
    return value.put(content).array();
  }

  /**
   * The content of the first value in these bytes.
   *
   * @throws IllegalArgumentException if they end before it does
   */
  static byte[] content(byte[] der) {
    return Arrays.copyOfRange(der, 2 + lengthBytes(der, 0), end(der, 0));
  }

  /** The values in a sequence, each with its tag and length. Throws as {@link #content} does. */
  static List<byte[]> parts(byte[] der) {
    List<byte[]> parts = new ArrayList<>();
    byte[] content = content(der);
    int at = 0;
    while (at < content.length) {
      int end = end(content, at);
      parts.add(Arrays.copyOfRange(content, at, end));
      at = end;
    }
    return parts;
  }

  /** The parts of an extension that is a sequence; none if the certificate lacks it. */
  static List<byte[]> partsOf(X509Certificate certificate, String extension) {
    byte[] value = certificate.getExtensionValue(extension);
    return value == null ? List.of() : parts(content(value));
  }

  /** Where the value ends that begins at this offset. */
  private static int end(byte[] der, int at) {
    int lengthBytes = lengthBytes(der, at);
    int from = at + 2 + lengthBytes;
    if (from <= der.length && lengthBytes < Integer.BYTES) {
      int length =
          lengthBytes == 0 ? der[at + 1] : new BigInteger(1, der, at + 2, lengthBytes).intValue();
      if (length >= 0 && length <= der.length - from) {
        return from + length;
      }
    }
    throw new IllegalArgumentException("a value in DER is cut off");
  }

  private static int lengthBytes(byte[] der, int at) {
    return der.length - at >= 2 && der[at + 1] < 0 ? der[at + 1] & ~LONG_FORM & 0xFF : 0;
  }
}
