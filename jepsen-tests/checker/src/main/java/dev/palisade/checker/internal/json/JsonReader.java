package dev.palisade.checker.internal.json;

import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.value.Exact;
import dev.palisade.checker.value.Unread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/**
 * Turns JSON into plain data. Numbers are kept exactly ({@link Exact}). JSON has one kind of
 * number: {@code 1}, {@code 1.0} and {@code 1e0} are equal. {@code NaN} and {@code Infinity} are
 * accepted, because some tools write them. Not thread-safe.
 */
public final class JsonReader {
  /** How deeply the values of a history may be nested, in every format. */
  public static final int MAX_DEPTH = 200;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private final String text;
  private final int firstLine;
  private final JsonParser in;

  private JsonReader(String text, int firstLine, JsonParser in) {
    this.text = text;
    this.firstLine = firstLine;
    this.in = in;
  }

  /** The only value in a text that begins on this line. */
  static @Nullable Object readOnly(String text, int line) {
    return parse(
        text,
        line,
        json -> {
          Object value = json.read(json.in.nextToken());
          json.requireEnd("more follows the value; expected one object on a line");
          return value;
        });
  }

  /** Passes each element of the array that is the whole text to the action, with its line. */
  public static void readElements(String text, ObjIntConsumer<@Nullable Object> action) {
    parse(
        text,
        1,
        json -> {
          json.in.nextToken();
          json.readUntil(JsonToken.END_ARRAY, action);
          json.requireEnd("unexpected text after the array of events");
          return null;
        });
  }

  /** Passes each value of the text to the action, with the line on which it begins. */
  public static void readValues(String text, ObjIntConsumer<@Nullable Object> action) {
    parse(
        text,
        1,
        json -> {
          json.readUntil(null, action);
          return null;
        });
  }

  private static @Nullable Object parse(
      String text, int line, Function<JsonReader, @Nullable Object> work) {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
      try {
        return work.apply(new JsonReader(text, line, parser));
      } catch (JacksonException e) {
        throw new MalformedHistoryException(
            line - 1 + parser.currentLocation().getLineNr(), reasonOf(e));
      }
    }
  }

  private static String reasonOf(JacksonException e) {
    // The rest of its message names settings of the parser.
    String reason =
        e.getOriginalMessage().replaceFirst("(?s)( \\(start marker|: enable|, from `).*", "");
    return reason.contains("end-of-input")
        ? "the file ends in the middle of a value"
        : "invalid JSON: " + reason;
  }

  private void readUntil(@Nullable JsonToken end, ObjIntConsumer<@Nullable Object> action) {
    for (JsonToken token = in.nextToken(); token != end; token = in.nextToken()) {
      int line = line();
      action.accept(read(token), line);
    }
  }

  private void requireEnd(String otherwise) {
    if (in.nextToken() != null) {
      throw new MalformedHistoryException(line(), otherwise);
    }
  }

  private int line() {
    return firstLine - 1 + in.currentTokenLocation().getLineNr();
  }

  private @Nullable Object read(@Nullable JsonToken token) {
    return switch (token) {
      case START_OBJECT -> object();
      case START_ARRAY -> array();
      case VALUE_STRING -> in.getString();
      case VALUE_NUMBER_INT ->
          in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? Exact.integer(in.getBigIntegerValue())
              : (Object) in.getLongValue();
      case VALUE_NUMBER_FLOAT ->
          in.isNaN() ? (Object) in.getDoubleValue() : decimal(in.getString());
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      case null, default -> throw new MalformedHistoryException(line(), "a value is missing");
    };
  }

  private Object object() {
    int start = (int) in.currentTokenLocation().getCharOffset();
    Map<Object, @Nullable Object> map = new LinkedHashMap<>();
    String fault = null;
    for (String key = in.nextName(); key != null; key = in.nextName()) {
      if (map.containsKey(key)) {
        fault = "an object has the key \"" + key + "\" twice";
      }
      map.put(key, read(in.nextToken()));
    }
    return fault == null
        ? map
        : new Unread(text.substring(start, (int) in.currentLocation().getCharOffset()), fault);
  }

  private List<@Nullable Object> array() {
    List<@Nullable Object> elements = new ArrayList<>();
    for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
      elements.add(read(token));
    }
    return elements;
  }

  private static Object decimal(String digits) {
    try {
      return Exact.json(digits);
    } catch (NumberFormatException e) {
      return new Unread(digits, "its exponent is too large");
    }
  }
}
