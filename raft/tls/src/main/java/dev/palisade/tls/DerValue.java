package dev.palisade.tls;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Adds and removes the tag and the length of one ASN.1 value (ITU-T X.690). */
final class DerValue {
  static final int INTEGER = 0x02;
  static final int OCTETS = 0x04;
  static final int SEQUENCE = 0x30;

  private static final int LONG_FORM = 0x80;

  private DerValue() {}

  static byte[] of(int tag, byte[] content) {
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
    int lengthBytes = der.length >= 2 && der[1] < 0 ? der[1] & ~LONG_FORM & 0xFF : 0;
    int from = 2 + lengthBytes;
    if (from <= der.length && lengthBytes < Integer.BYTES) {
      int length = lengthBytes == 0 ? der[1] : new BigInteger(1, der, 2, lengthBytes).intValue();
      if (length >= 0 && length <= der.length - from) {
        return Arrays.copyOfRange(der, from, from + length);
      }
    }
    throw new IllegalArgumentException("a value in DER is cut off");
  }
}
