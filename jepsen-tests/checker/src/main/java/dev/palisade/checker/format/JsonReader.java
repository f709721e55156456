package dev.palisade.checker.format;

import dev.palisade.checker.value.Exact;
import dev.palisade.checker.value.Unread;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON values (RFC 8259). Numbers are kept exactly ({@link
 * dev.palisade.checker.value.Exact}). JSON has one kind of number: {@code 1}, {@code 1.0} and
 * {@code 1e0} are equal. {@code NaN} and {@code Infinity} are accepted, because some tools write
 * them. Not thread-safe.
 */
final class JsonReader {
  private static final String ENDS = "[]{}\",:";
  private static final int MOST_DIGITS_OF_LONG = 18;
  private static final Pattern NUMBER =
      Pattern.compile("-?(?:0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]+)?");

  private final TextCursor in;

  JsonReader(TextCursor in) {
    this.in = in;
  }

  /** The only value in the text. */
  @Nullable Object readOnly() {
    Object value = read();
    skipBlank();
    if (!in.atEnd()) {
      throw in.malformed("'" + in.peek() + "' follows the value; expected one object on a line");
    }
    return value;
  }

  /** Passes each element of the array that is the whole text to the action, with its line. */
  void readElements(ObjIntConsumer<@Nullable Object> action) {
    skipBlank();
    in.expect('[');
    skipBlank();
    for (boolean isFirst = true; in.peek() != ']'; isFirst = false) {
      if (!isFirst) {
        in.expect(',');
      }
      readNext(action);
    }
    in.take();
    skipBlank();
    if (!in.atEnd()) {
      throw in.malformed("unexpected text after the array of events");
    }
  }

  /** Passes each value of the text to the action, with the line on which it begins. */
  void readValues(ObjIntConsumer<@Nullable Object> action) {
    while (!in.atEnd()) {
      readNext(action);
    }
  }

  private void readNext(ObjIntConsumer<@Nullable Object> action) {
    skipBlank();
    int line = in.line();
    action.accept(read(), line);
    skipBlank();
  }

  private @Nullable Object read() {
    skipBlank();
    in.enter();
    Object value =
        switch (in.peek()) {
          case '{' -> object();
          case '[' -> array();
          case '"' -> string();
          default -> word();
        };
    in.leave();
    return value;
  }

  private Object object() {
    TextCursor.Place start = in.place();
    in.take();
    Map<Object, @Nullable Object> map = new LinkedHashMap<>();
    String fault = null;
    skipBlank();
    while (in.peek() != '}') {
      if (!map.isEmpty()) {
        in.expect(',');
        skipBlank();
      }
      if (in.peek() != '"' && !in.atEnd()) {
        throw in.malformed("an object's key begins with '" + in.peek() + "'; expected a string");
      }
      String key = string();
      skipBlank();
      in.expect(':');
      if (map.containsKey(key)) {
        fault = "an object has the key \"" + key + "\" twice";
      }
      map.put(key, read());
      skipBlank();
    }
    in.take();
    return fault == null ? map : new Unread(in.since(start), fault);
  }

  private List<@Nullable Object> array() {
    in.take();
    List<@Nullable Object> elements = new ArrayList<>();
    skipBlank();
    while (in.peek() != ']') {
      if (!elements.isEmpty()) {
        in.expect(',');
      }
      elements.add(read());
      skipBlank();
    }
    in.take();
    return elements;
  }

  private String string() {
    in.take();
    StringBuilder text = new StringBuilder();
    for (char c = in.take(); c != '"'; c = in.take()) {
      text.append(c == '\\' ? escaped() : c);
    }
    return text.toString();
  }

  private char escaped() {
    char c = in.take();
    return switch (c) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case 'b' -> '\b';
      case 'f' -> '\f';
      case '"', '\\', '/' -> c;
      case 'u' -> in.takeUnicode();
      default -> throw in.malformed("\\" + c + " is not a valid escape in a string");
    };
  }

  private @Nullable Object word() {
    String word = in.takeWord(ENDS);
    return switch (word) {
      case "null" -> null;
      case "true" -> true;
      case "false" -> false;
      case "NaN" -> Double.NaN;
      case "Infinity" -> Double.POSITIVE_INFINITY;
      case "-Infinity" -> Double.NEGATIVE_INFINITY;
      case "" ->
          throw in.atEnd()
              ? in.malformed("the line ends in the middle of a value")
              : in.malformed("'" + in.peek() + "' does not start a value");
      default -> number(word);
    };
  }

  private Object number(String word) {
    Matcher number = NUMBER.matcher(word);
    if (!number.matches()) {
      throw in.malformed("'" + word + "' is not a number, true, false or null");
    }
    if (number.group(1) == null && number.group(2) == null) {
      return word.length() <= MOST_DIGITS_OF_LONG
          ? (Object) Long.valueOf(word)
          : Exact.integer(new BigInteger(word));
    }
    try {
      return Exact.json(word);
    } catch (NumberFormatException e) {
      return new Unread(word, "its exponent is too large");
    }
  }

  private void skipBlank() {
    while (Character.isWhitespace(in.peek())) {
      in.take();
    }
  }
}
