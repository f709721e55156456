package dev.palisade.cli.output;

import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object that is written once, its fields in the order in which they were put. Values are
 * strings, integers, doubles, booleans, nested objects, lists of these, or null. Not thread-safe.
 */
public final class Json {
  private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

  /** An empty object. */
  public static Json object() {
    return new Json();
  }

  /**
   * Adds a field.
   *
   * @param value a String, Number, Boolean, Json, a List of these, or null
   * @throws IllegalArgumentException if the object has this name already
   */
  public Json put(String name, @Nullable Object value) {
    if (fields.containsKey(name)) {
      throw new IllegalArgumentException("field '" + name + "' was put twice");
    }
    fields.put(name, value);
    return this;
  }

  /** Adds bytes: as text if they are valid UTF-8, otherwise in base64 as {@code NAME_base64}. */
  public Json putBytes(String name, byte[] bytes) {
    String utf8 = BytesText.utf8(bytes);
    return utf8 != null
        ? put(name, utf8)
        : put(name + "_base64", Base64.getEncoder().encodeToString(bytes));
  }

  /** On one line, with a space after commas and colons. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    write(this, text);
    return text.toString();
  }

  private static void write(@Nullable Object value, StringBuilder text) {
    switch (value) {
      case null -> text.append("null");
      case String string -> quote(string, text);
      case Boolean bool -> text.append(bool);
      case Double number -> text.append(Double.isFinite(number) ? number.toString() : "null");
      case Number number -> text.append(number);
      case Json object -> {
        String separator = "{";
        for (Map.Entry<String, @Nullable Object> field : object.fields.entrySet()) {
          quote(field.getKey(), text.append(separator));
          write(field.getValue(), text.append(": "));
          separator = ", ";
        }
        text.append(object.fields.isEmpty() ? "{}" : "}");
      }
      case List<?> list -> {
        String separator = "[";
        for (Object element : list) {
          write(element, text.append(separator));
          separator = ", ";
        }
        text.append(list.isEmpty() ? "[]" : "]");
      }
      default -> throw new IllegalArgumentException("no JSON for a value of " + value.getClass());
    }
  }

  /** The string as a JSON value, with everything escaped that cannot be printed. */
  public static String quote(String string) {
    StringBuilder text = new StringBuilder();
    quote(string, text);
    return text.toString();
  }

  /** The same value as this line of JSON, with everything escaped that cannot be printed. */
  public static String printable(String line) {
    StringBuilder text = new StringBuilder();
    line.codePoints().forEach(character -> appendPrintable(character, text));
    return text.toString();
  }

  private static void quote(String string, StringBuilder text) {
    text.append('"');
    for (int at = 0; at < string.length(); ) {
      int character = string.codePointAt(at);
      switch (character) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> appendPrintable(character, text);
      }
      at += Character.charCount(character);
    }
    text.append('"');
  }

  /** Half a surrogate pair is escaped too: it has no UTF-8 form, and would become a '?'. */
  private static void appendPrintable(int character, StringBuilder text) {
    if (BytesText.isPrintable(character)) {
      text.appendCodePoint(character);
      return;
    }
    for (char unit : Character.toChars(character)) {
      text.append("\\u").append(HexFormat.of().toHexDigits(unit));
    }
  }
}
