package dev.palisade.checker.internal.json;

import dev.palisade.checker.history.MalformedHistoryException;
import org.jspecify.annotations.Nullable;

/** Converts plain data to JSON on one line, and back. */
public final class JsonText {
  private JsonText() {}

  /**
   * Writes null, numbers, Boolean, String, and collections and Maps of these; anything else as its
   * text.
   */
  public static String of(@Nullable Object value) {
    return JsonWriter.write(value);
  }

  /**
   * Parses a value: null, Boolean, String, a number ({@code Long} if it is an integer and fits,
   * otherwise {@code Double}, {@code BigInteger} or {@code BigDecimal}), a List, or a Map of these
   * in the order of the text.
   *
   * @param line the line number for errors, from 1
   * @throws MalformedHistoryException if the text is not exactly one JSON value
   */
  public static @Nullable Object parse(String text, int line) {
    return JsonReader.readOnly(text, line);
  }
}
