package dev.palisade.kv.history;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Ways to split a value into short lines, so that a small change touches few of them. None parses
 * or drops anything: values that differ have lines that differ.
 */
enum ValueLines {
  /** A line ends with a line feed. */
  TEXT,
  /** JSON on one line: each member and element gets a line. */
  JSON,
  /** A line ends with each run of ASCII text, which is a string field in protobuf. */
  BINARY;

  private static final int MOST_LINE_BYTES = 160;
  private static final int MOST_BINARY_LINE_BYTES = 64;
  private static final int LEAST_RUN_BYTES = 3;
  private static final int MOST_DEPTH = 12;
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}&&[^\\t]]");
  private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x08\\x0e-\\x1a]");
  private static final Pattern ONE_LINE_OF_JSON = Pattern.compile("([{\\[][^\\n]*[}\\]]\\n?)?");
  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  /** The depth is for indentation. */
  record Line(int depth, ByteString bytes) {}

  /** The way that suits both values. */
  static ValueLines suiting(ByteString one, ByteString other) {
    List<String> texts = List.of(one.toStringUtf8(), other.toStringUtf8());
    if (!one.isValidUtf8()
        || !other.isValidUtf8()
        || texts.stream().anyMatch(CONTROL.asPredicate())) {
      return BINARY;
    }
    return texts.stream().allMatch(ONE_LINE_OF_JSON.asMatchPredicate()) ? JSON : TEXT;
  }

  List<Line> split(ByteString value) {
    List<Line> lines = new ArrayList<>();
    JsonPosition json = new JsonPosition();
    int from = 0;
    int depth = 0;
    int runBytes = 0;
    for (int at = 1; at < value.size(); at++) {
      byte last = value.byteAt(at - 1);
      byte next = value.byteAt(at);
      runBytes = isAsciiText(last) ? runBytes + 1 : 0;
      boolean isFull = at - from >= MOST_LINE_BYTES && !continuesCharacter(next) && next != '\n';
      boolean ends =
          switch (this) {
            case TEXT -> last == '\n' || isFull;
            case JSON -> json.breaksBetween(last, next) || isFull;
            case BINARY ->
                (runBytes >= LEAST_RUN_BYTES && !isAsciiText(next))
                    || at - from >= MOST_BINARY_LINE_BYTES;
          };
      if (ends) {
        lines.add(new Line(depth, value.substring(from, at)));
        from = at;
        depth = Math.clamp(json.depth, 0, MOST_DEPTH);
      }
    }
    if (from < value.size()) {
      lines.add(new Line(depth, value.substring(from)));
    }
    return lines;
  }

  /** The line with {@code \xNN} for whatever a terminal would obey, or a reader would not see. */
  String show(Line line) {
    if (this == BINARY) {
      StringBuilder text = new StringBuilder();
      for (byte each : line.bytes().toByteArray()) {
        text.append(
            isAsciiText(each) && each != '\\'
                ? Character.toString(each)
                : ESCAPES.formatHex(new byte[] {each}));
      }
      return text.toString();
    }
    String text = line.bytes().toStringUtf8().replace("\n", "");
    return "  ".repeat(line.depth())
        + INVISIBLE
            .matcher(text)
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        ESCAPES.formatHex(found.group().getBytes(StandardCharsets.UTF_8))));
  }

  static boolean continuesCharacter(byte utf8) {
    return (utf8 & 0xc0) == 0x80;
  }

  private static boolean isAsciiText(byte value) {
    return ' ' <= value && value <= '~';
  }

  /** Follows the strings and brackets of a text that may be JSON. */
  private static final class JsonPosition {
    private int depth;
    private boolean isInString;
    private boolean isEscaped;

    /** Moves past a byte. */
    boolean breaksBetween(byte last, byte next) {
      if (last == '"' && !isEscaped) {
        isInString = !isInString;
      }
      isEscaped = isInString && !isEscaped && last == '\\';
      if (isInString) {
        return false;
      }
      boolean opened = last == '{' || last == '[';
      boolean closes = next == '}' || next == ']';
      depth += (opened ? 1 : 0) - (closes ? 1 : 0);
      return opened != closes || last == ',';
    }
  }
}
