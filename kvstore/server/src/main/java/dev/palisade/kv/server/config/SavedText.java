package dev.palisade.kv.server.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Decodes a file of settings or a secret, as editors and shells save it. */
public final class SavedText {
  private static final String ADVICE =
      "it is neither UTF-8 nor UTF-16 with a byte order mark; save the file as UTF-8";

  private SavedText() {}

  /**
   * The text of UTF-8, or of UTF-16 with a byte order mark, without that mark.
   *
   * @throws IOException if it is neither; the message never shows the text
   */
  public static String decode(byte[] bytes) throws IOException {
    try (Reader in = new UnicodeReader(new ByteArrayInputStream(bytes))) {
      String text = in.readAllAsString();
      if (text.contains("\0")) { // No setting or secret has one, so it was read wrongly.
        throw new IOException(ADVICE);
      }
      return text;
    } catch (CharacterCodingException e) {
      throw new IOException(ADVICE); // The cause would repeat it.
    }
  }
}
