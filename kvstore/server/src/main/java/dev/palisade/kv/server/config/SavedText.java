package dev.palisade.kv.server.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes a file of settings or a secret, as editors and shells save it. */
public final class SavedText {
  private SavedText() {}

  /**
   * The text of UTF-8 or UTF-16, without its byte order mark.
   *
   * @throws IOException if it is neither; the message names the line, but never shows it
   */
  public static String decode(byte[] bytes) throws IOException {
    Charset charset = charsetOf(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    boolean isBroken = charset.newDecoder().decode(ByteBuffer.wrap(bytes), out, true).isError();
    String text = out.flip().toString();
    // UTF-32 begins like UTF-16, and then has a zero after each character.
    if (isBroken || (!charset.equals(StandardCharsets.UTF_8) && text.contains("\0"))) {
      throw new IOException(
          "line %d is not valid %s; save the file as UTF-8"
              .formatted(isBroken ? (text + ".").lines().count() : 1, charset));
    }
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }

  /** Without a mark, the zero byte of a first character in ASCII reveals UTF-16. */
  private static Charset charsetOf(byte[] bytes) {
    if (bytes.length < 2) {
      return StandardCharsets.UTF_8;
    }
    if (bytes[0] == 0 || (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff)) {
      return StandardCharsets.UTF_16BE;
    }
    if (bytes[1] == 0 || (bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe)) {
      return StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }
}
