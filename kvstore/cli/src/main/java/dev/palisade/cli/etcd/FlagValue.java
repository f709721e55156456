package dev.palisade.cli.etcd;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The value of a flag, read as Go reads it.
 *
 * @param source where the user wrote it, as in {@code variable ETCD_NAME}
 */
record FlagValue(String text, String source) {
  private static final Pattern PART_OF_DURATION =
      Pattern.compile("(\\d{1,19}(?:\\.\\d{0,19})?|\\.\\d{1,19})(ns|[uµμ]s|ms|s|m|h)");
  private static final Pattern URL =
      Pattern.compile("https?://(\\[[^]]+]|[^\\s/:@]+):\\d+|unixs?://\\S+");

  boolean isTrue() {
    return switch (text) {
      case "1", "t", "T", "true", "True", "TRUE" -> true;
      case "0", "f", "F", "false", "False", "FALSE" -> false;
      default -> throw invalid("true or false");
    };
  }

  /** A leading 0 means octal, and 0x hexadecimal. */
  long number() {
    String digits = text.replace("_", "").toLowerCase(Locale.ROOT).replaceFirst("^0o", "0");
    try {
      return digits.startsWith("0b") ? Long.parseLong(digits.substring(2), 2) : Long.decode(digits);
    } catch (NumberFormatException e) {
      throw invalid("a whole number without a unit");
    }
  }

  Duration duration() {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    double nanos = 0;
    Matcher part = PART_OF_DURATION.matcher(text);
    for (int at = 0; at < text.length(); at = part.end()) {
      if (!part.region(at, text.length()).lookingAt()) {
        throw invalid("a time such as 500ms, 5s or 1h30m");
      }
      nanos +=
          Double.parseDouble(part.group(1))
              * switch (part.group(2)) {
                case "h" -> 3600e9;
                case "m" -> 60e9;
                case "s" -> 1e9;
                case "ms" -> 1e6;
                case "ns" -> 1;
                default -> 1e3;
              };
    }
    return Duration.ofNanos(Math.round(nanos));
  }

  List<String> items() {
    return Stream.of(text.split(",", -1)).map(String::strip).distinct().toList();
  }

  List<String> urls() {
    if (!items().stream().allMatch(URL.asMatchPredicate())) {
      throw invalid(
          "http://HOST:PORT, https://HOST:PORT, unix://PATH or unixs://PATH, separated by commas");
    }
    return items();
  }

  String oneOf(String... allowed) {
    if (!List.of(allowed).contains(text)) {
      throw invalid("one of " + String.join(", ", allowed));
    }
    return text;
  }

  IllegalArgumentException invalid(String expected) {
    return new IllegalArgumentException(
        "invalid value '%s' of %s; expected %s".formatted(text, source, expected));
  }

  /** Does not show the value, which may be a secret. */
  IllegalArgumentException refused(String why) {
    return new IllegalArgumentException("cannot honour %s: %s".formatted(source, why));
  }
}
