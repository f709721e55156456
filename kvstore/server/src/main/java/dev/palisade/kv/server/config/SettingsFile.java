package dev.palisade.kv.server.config;

import dev.palisade.kv.server.config.GivenSettings.Given;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a file with lines {@code key=value}. The syntax is that of {@link Properties}, which knows
 * no line numbers; a value may also be in quotes, and a comment may follow it. Of several lines for
 * one key, the last counts.
 */
final class SettingsFile {
  /** White space, and what looks like it or like nothing in text that was copied from a page. */
  private static final String BLANK = "[\\s\\h\\u200b\\ufeff]";

  private static final Pattern INDENT = Pattern.compile("^" + BLANK + "+");
  private static final Pattern END = Pattern.compile("(?<!" + BLANK + ")" + BLANK + "++\\z");
  private static final Pattern NO_SETTING = Pattern.compile("[#!;]|//|$");
  private static final Pattern NAME = Pattern.compile("([^\\s\\h=:]*)(?:[\\s\\h]*[=:])?");
  private static final Pattern COMMENT = Pattern.compile(BLANK + "(?:[#;]|//\\s)");

  /** Semicolons separate members. */
  private static final Pattern COMMENT_OF_MEMBERS = Pattern.compile(BLANK + "(?:#|//\\s)");

  /** An argument may begin with any character, as in {@code notify #ops}. */
  private static final Pattern COMMENT_OF_COMMAND = Pattern.compile(BLANK + "#+(?:\\s|$)");

  private SettingsFile() {}

  /**
   * The values by key, each with its line as the source.
   *
   * @throws IOException if it cannot be read or is ambiguous; the message names file and line
   */
  static Map<String, Given> read(Path file) throws IOException {
    try {
      return parse(SavedText.decode(Files.readAllBytes(file)).lines().toList(), file);
    } catch (IOException e) {
      throw new IOException("cannot read settings from " + file + ": " + e.getMessage(), e);
    }
  }

  private static Map<String, Given> parse(List<String> lines, Path file) throws IOException {
    Map<String, List<Line>> byName = new LinkedHashMap<>();
    int next = 0;
    while (next < lines.size()) {
      StringBuilder text = new StringBuilder(withoutIndent(lines.get(next++)));
      int number = next;
      if (NO_SETTING.matcher(text).lookingAt()) {
        continue;
      }
      int lastPart = 0;
      while (endsWithEscape(text)) {
        text.setLength(text.length() - 1);
        if (next < lines.size()) {
          lastPart = text.length();
          text.append(withoutIndent(lines.get(next++)));
        }
      }
      Line line = new Line(number, text.toString(), lastPart);
      byName.computeIfAbsent(line.name(), _ -> new ArrayList<>()).add(line);
    }
    Map<String, Given> values = new LinkedHashMap<>();
    for (Map.Entry<String, List<Line>> each : byName.entrySet()) {
      values.put(each.getKey(), lastOf(each.getValue(), file));
    }
    return values;
  }

  /** The warnings show no value, because it may be a secret. */
  private static Given lastOf(List<Line> lines, Path file) throws IOException {
    Line last = lines.getLast();
    String value = last.value();
    List<String> warnings = new ArrayList<>();
    for (Line line : lines) {
      if (!line.gives(value)) {
        warnings.add(
            "overrides another value on line %d; remove the line that you do not mean"
                .formatted(line.number()));
      }
    }
    if (last.continuesComment() && last.mayHaveHashAsArgument()) {
      warnings.add(
          "has a lone # before a backslash, so it and the words after it are arguments; write \\# for an argument, or put the comment on a line of its own");
    }
    return new Given(value, "file " + file + ", line " + last.number(), last.literal(), warnings);
  }

  private static String withoutIndent(String text) {
    return INDENT.matcher(text).replaceFirst("");
  }

  private static boolean endsWithEscape(CharSequence text) {
    int from = text.length();
    while (from > 0 && text.charAt(from - 1) == '\\') {
      from--;
    }
    return (text.length() - from) % 2 == 1;
  }

  /**
   * A setting, joined with the lines that continue it.
   *
   * @param lastPart where the last of these lines begins in the text
   */
  private record Line(int number, String text, int lastPart) {
    String name() throws IOException {
      return unescaped(head().group(1));
    }

    /** The value without its comment and its quotes. */
    String value() throws IOException {
      String value = withoutIndent(text.substring(head().end(), endOfValue()));
      if (value.isEmpty() || !isQuote(value.charAt(0))) {
        return END.matcher(unescaped(value)).replaceFirst("");
      }
      int closing = closingQuote(value, 0);
      if (closing < 0 || !withoutIndent(value.substring(closing + 1)).isEmpty()) {
        throw wrong(
            "the quotes of %s must enclose its whole value; close them at its end, or remove them"
                .formatted(name()));
      }
      return unescaped(value.substring(1, closing));
    }

    boolean gives(String value) {
      try {
        return value().equals(value);
      } catch (IOException unclear) {
        return false;
      }
    }

    /** Whether this command also runs if its comment is taken for arguments. */
    boolean mayHaveHashAsArgument() throws IOException {
      int comment = startOfComment();
      String command = withoutIndent(text.substring(head().end(), comment));
      return ConfigKey.named(name()) == ConfigKey.FENCE_COMMAND
          && comment < text.length()
          && !command.isEmpty()
          && !isQuote(command.charAt(0));
    }

    boolean continuesComment() throws IOException {
      return startOfComment() + 1 < lastPart;
    }

    /** The value if quotes and comments were part of it. */
    String literal() throws IOException {
      try {
        return unescaped(text.substring(head().end()));
      } catch (IOException backslashInComment) {
        return unescaped(text.substring(head().end(), endOfValue()));
      }
    }

    private Matcher head() {
      Matcher head = NAME.matcher(text);
      if (!head.lookingAt()) {
        throw new IllegalStateException("the pattern of a name also matches an empty one");
      }
      return head;
    }

    private int endOfValue() throws IOException {
      if (!continuesComment()) {
        return startOfComment();
      }
      if (mayHaveHashAsArgument()) {
        return text.length();
      }
      throw wrong("a backslash continues a comment on the next line; remove one of the two");
    }

    /** The length of the text if it has no comment. */
    private int startOfComment() throws IOException {
      Matcher comment = commentPattern().matcher(text);
      int at = head().end();
      while (at < text.length() && !comment.region(at, text.length()).lookingAt()) {
        char c = text.charAt(at);
        if (c == '\\') {
          at++;
        } else if (isQuote(c) && !Character.isLetterOrDigit(text.charAt(Math.max(0, at - 1)))) {
          at = Math.max(at, closingQuote(text, at));
        }
        at++;
      }
      return Math.min(at, text.length());
    }

    private Pattern commentPattern() throws IOException {
      ConfigKey key = ConfigKey.named(name());
      if (key == ConfigKey.FENCE_COMMAND) {
        return COMMENT_OF_COMMAND;
      }
      return key == ConfigKey.MEMBERS ? COMMENT_OF_MEMBERS : COMMENT;
    }

    private static boolean isQuote(char c) {
      return c == '"' || c == '\'';
    }

    /** The position of the quote that closes this one; -1 if there is none. */
    private static int closingQuote(String text, int opening) {
      int at = opening + 1;
      while (at < text.length() && text.charAt(at) != text.charAt(opening)) {
        at += text.charAt(at) == '\\' ? 2 : 1;
      }
      return at < text.length() ? at : -1;
    }

    private String unescaped(String escaped) throws IOException {
      Properties one = new Properties();
      try {
        one.load(new StringReader("value=" + escaped));
      } catch (IllegalArgumentException e) {
        throw new IOException("line " + number + ": " + e.getMessage(), e);
      }
      return one.getProperty("value", "").trim();
    }

    IOException wrong(String why) {
      return new IOException("line " + number + ": " + why);
    }
  }
}
