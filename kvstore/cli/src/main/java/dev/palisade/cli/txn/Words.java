package dev.palisade.cli.txn;

import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.RawText;
import dev.palisade.client.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits text into words at spaces; words that contain spaces are in quotes.
 *
 * <p>A word has no quotes ({@code a/b}), single quotes (used unchanged) or double quotes (with the
 * escapes {@code \\ \" \' \n \r \t \xNN}). In hexadecimal, quotes do not matter. A {@code ;}
 * outside quotes is a word of its own.
 */
final class Words {
  enum Quotes {
    NONE,
    SINGLE,
    DOUBLE
  }

  /**
   * A word of the source.
   *
   * @param text without its quotes
   * @param from where it begins in the source, with its quotes
   * @param toExclusive where it ends
   */
  record Word(String text, Quotes quotes, int from, int toExclusive) {
    /** The word as a keyword; empty if it has quotes, because then it never is one. */
    String keyword() {
      return quotes == Quotes.NONE ? text : "";
    }

    /**
     * The key or value that it stands for.
     *
     * @throws IllegalArgumentException if it is not written in this form
     */
    Bytes bytes(BytesText form) {
      return Bytes.wrap(
          quotes == Quotes.DOUBLE && form == BytesText.ESCAPED
              ? BytesText.unescape(text)
              : form.parse(text));
    }

    /** The word as a number, which is always decimal. */
    String number() {
      return BytesText.ESCAPED.show(bytes(BytesText.ESCAPED).toByteArray());
    }

    /** The word as it would be on the command line, without escapes. */
    String argument() {
      return RawText.decode(bytes(BytesText.ESCAPED).toByteArray());
    }
  }

  private final String source;
  private int at;

  private Words(String source) {
    this.source = source;
  }

  static List<Word> of(String source) {
    return new Words(source).all();
  }

  private List<Word> all() {
    List<Word> words = new ArrayList<>();
    while (true) {
      while (at < source.length() && isSpace(source.charAt(at))) {
        at++;
      }
      if (at == source.length()) {
        return words;
      }
      words.add(next());
    }
  }

  private Word next() {
    char first = source.charAt(at);
    switch (first) {
      case ';' -> {
        at++;
        return new Word(";", Quotes.NONE, at - 1, at);
      }
      case '\'' -> {
        return quoted(source.indexOf('\'', at + 1), Quotes.SINGLE);
      }
      case '"' -> {
        int end = at + 1;
        while (end < source.length() && source.charAt(end) != '"') {
          end += source.charAt(end) == '\\' ? 2 : 1;
        }
        return quoted(end < source.length() ? end : -1, Quotes.DOUBLE);
      }
      default -> {
        int from = at;
        while (at < source.length() && !endsBareWord(source.charAt(at))) {
          at++;
        }
        return new Word(source.substring(from, at), Quotes.NONE, from, at);
      }
    }
  }

  /** Only ASCII spaces: others may be part of a key. */
  private static boolean isSpace(char c) {
    return c == ' ' || ('\t' <= c && c <= '\r');
  }

  private static boolean endsBareWord(char c) {
    return isSpace(c) || c == ';' || c == '\'' || c == '"';
  }

  private Word quoted(int end, Quotes quotes) {
    if (end < 0) {
      throw new IllegalArgumentException("a quote is not closed in: " + source);
    }
    int from = at;
    at = end + 1;
    return new Word(source.substring(from + 1, end), quotes, from, at);
  }
}
