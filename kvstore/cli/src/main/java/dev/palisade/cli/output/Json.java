package dev.palisade.cli.output;

import com.google.gson.FormattingStyle;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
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
    return written(this);
  }

  private static String written(Object value) {
    StringWriter text = new StringWriter();
    try (JsonWriter out = new JsonWriter(text)) {
      out.setFormattingStyle(FormattingStyle.COMPACT.withSpaceAfterSeparators(true));
      write(value, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return printable(text.toString());
  }

  private static void write(@Nullable Object value, JsonWriter out) throws IOException {
    switch (value) {
      case null -> out.nullValue();
      case String string -> out.value(string);
      case Boolean bool -> out.value(bool);
      case Double number when !Double.isFinite(number) -> out.nullValue();
      case Number number -> out.value(number);
      case Json object -> {
        out.beginObject();
        for (Map.Entry<String, @Nullable Object> field : object.fields.entrySet()) {
          write(field.getValue(), out.name(field.getKey()));
        }
        out.endObject();
      }
      case List<?> list -> {
        out.beginArray();
        for (Object element : list) {
          write(element, out);
        }
        out.endArray();
      }
      default -> throw new IllegalArgumentException("no JSON for a value of " + value.getClass());
    }
  }

  /** The string as a JSON value, with everything escaped that cannot be printed. */
  public static String quote(String string) {
    return written(string);
  }

  /** The same value as this line of JSON, with everything escaped that cannot be printed. */
  public static String printable(String line) {
    StringBuilder text = new StringBuilder();
    line.codePoints().forEach(character -> appendPrintable(character, text));
    return text.toString();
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
