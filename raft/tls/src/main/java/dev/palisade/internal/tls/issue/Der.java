package dev.palisade.internal.tls.issue;

import dev.palisade.internal.tls.DerValue;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** The ASN.1 values of a certificate in DER (ITU-T X.690). */
final class Der {
  private static final DateTimeFormatter TWO_DIGIT_YEAR =
      DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter FOUR_DIGIT_YEAR =
      DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

  /** From 2050 on, RFC 5280 wants years with four digits. */
  private static final Instant YEAR_2050 = Instant.parse("2050-01-01T00:00:00Z");

  private Der() {}

  static byte[] sequence(byte[]... parts) {
    return tagged(0x30, parts);
  }

  static byte[] integer(BigInteger value) {
    return tagged(0x02, value.toByteArray());
  }

  static byte[] truth() {
    return tagged(0x01, new byte[] {(byte) 0xFF});
  }

  static byte[] octets(byte[] value) {
    return tagged(0x04, value);
  }

  /**
   * @param unused how many of the last bits do not count
   */
  static byte[] bits(int unused, byte... value) {
    return tagged(0x03, new byte[] {(byte) unused}, value);
  }

  static byte[] time(Instant at) {
    boolean isShort = at.isBefore(YEAR_2050);
    String text = (isShort ? TWO_DIGIT_YEAR : FOUR_DIGIT_YEAR).format(at);
    return tagged(isShort ? 0x17 : 0x18, text.getBytes(StandardCharsets.US_ASCII));
  }

  /** An object identifier like 2.5.29.17. */
  static byte[] id(String dotted) {
    String[] arcs = dotted.split("\\.");
    ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    encoded.write(40 * Integer.parseInt(arcs[0]) + Integer.parseInt(arcs[1]));
    for (int i = 2; i < arcs.length; i++) {
      BigInteger arc = new BigInteger(arcs[i]);
      for (int shift = (arc.bitLength() - 1) / 7 * 7; shift > 0; shift -= 7) {
        encoded.write(0x80 | (arc.shiftRight(shift).intValue() & 0x7F));
      }
      encoded.write(arc.intValue() & 0x7F);
    }
    return tagged(0x06, encoded.toByteArray());
  }

  /** A value under its number in a structure, with its own tag inside. */
  static byte[] explicit(int number, byte[]... parts) {
    return tagged(0xA0 | number, parts);
  }

  /** A primitive value whose tag is its number in a structure. */
  static byte[] implicit(int number, byte[] value) {
    return tagged(0x80 | number, value);
  }

  private static byte[] tagged(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    return DerValue.of(tag, content.toByteArray());
  }
}
