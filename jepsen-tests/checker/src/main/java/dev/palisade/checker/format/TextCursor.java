package dev.palisade.checker.format;

import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.internal.json.JsonReader;

/** A position in a text, with its line number. Not thread-safe. */
final class TextCursor {
  private static final char END = '\uffff';

  private final String text;
  private int at;
  private int line;
  private int depth;

  /**
   * @param firstLine line number of the start of the text
   */
  TextCursor(String text, int firstLine) {
    this.text = text;
    this.line = firstLine;
  }

  /** A saved position. */
  record Place(int at, int line) {}

  int line() {
    return line;
  }

  /** The current position. */
  Place place() {
    return new Place(at, line);
  }

  /** Returns to a saved position at the same nesting depth. */
  void goTo(Place place) {
    at = place.at;
    line = place.line;
  }

  /** The text from a saved position up to the current one. */
  String since(Place place) {
    return text.substring(place.at, at);
  }

  /** The rest of the text. */
  String rest() {
    return text.substring(at);
  }

  /** Whether no character is left. */
  boolean atEnd() {
    return at == text.length();
  }

  /** The current character; U+FFFF at the end, but a text can contain that too. */
  char peek() {
    return atEnd() ? END : text.charAt(at);
  }

  /** The character after the current one; U+FFFF if there is none. */
  char peekNext() {
    return at + 1 < text.length() ? text.charAt(at + 1) : END;
  }

  /** Consumes the current character. */
  char take() {
    if (atEnd()) {
      throw new MalformedHistoryException(line, "the file ends in the middle of a value");
    }
    char taken = text.charAt(at++);
    if (taken == '\n') {
      line++;
    }
    return taken;
  }

  /** A nested value starts. */
  void enter() {
    if (++depth > JsonReader.MAX_DEPTH) {
      throw malformed("values are nested deeper than " + JsonReader.MAX_DEPTH);
    }
  }

  /** A nested value ends. */
  void leave() {
    depth--;
  }

  void expect(char expected) {
    char found = take();
    if (found != expected) {
      throw malformed("expected '" + expected + "', found '" + found + "'");
    }
  }

  void skipLine() {
    while (!atEnd() && peek() != '\n') {
      at++;
    }
  }

  /** Consumes characters up to the end of a word; the caller defines what ends it. */
  String takeWord(String ends) {
    int from = at;
    while (!atEnd()
        && !Character.isWhitespace(text.charAt(at))
        && ends.indexOf(text.charAt(at)) < 0) {
      at++;
    }
    return text.substring(from, at);
  }

  /** The four hexadecimal digits of an escape. */
  char takeUnicode() {
    int code = 0;
    for (int i = 0; i < 4; i++) {
      int digit = Character.digit(take(), 16);
      if (digit < 0) {
        throw malformed("\\u needs four hexadecimal digits");
      }
      code = 16 * code + digit;
    }
    return (char) code;
  }

  MalformedHistoryException malformed(String reason) {
    return new MalformedHistoryException(line, reason);
  }
}
