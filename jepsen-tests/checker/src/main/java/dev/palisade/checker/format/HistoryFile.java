package dev.palisade.checker.format;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.MalformedHistoryException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A history, and the format that its content shows. The name of a file does not matter. */
public record HistoryFile(HistoryFormat format, History history) {
  /** An object with a colon and a value after its first key, or an event as an array. */
  private static final Pattern JSON =
      Pattern.compile(
          "[\\s\\[]*+\\{\\s*+\"[^\"]*+\"\\s*+:(?:[\\s\"\\d\\[{-]|true|false|null|NaN|Infinity)"
              + "|\\s*+\\[[\\s\\[]*+(?:-?\\d++|\"[^\"]*+\")\\s*+,\\s*+\"");

  /** The line of a log may begin with a bracket too: {@code [main] INFO}. */
  private static final Pattern EDN =
      Pattern.compile("[\\s,]*+(?:[{(;#^]|\\[[\\s,]*+(?:[{(;#^\\[\\]:\"]|-?\\d++[\\s,]|\\z)|\\z)");

  private static final Pattern PRINTED_EVENT = Pattern.compile("\\s:(?:invoke|ok|fail|info)\\s+:");
  private static final Set<String> OF_KEY_VALUE = Set.of("get", "put", "append");

  /**
   * Reads a history in any of the formats, up to the end of the stream. It may be compressed with
   * gzip.
   *
   * @throws MalformedHistoryException if it is not a history
   * @throws IOException if it cannot be read
   */
  public static HistoryFile read(InputStream in) throws IOException {
    FileText file = FileText.of(in.readAllBytes());
    History history = file.history(text -> formatOf(text).parse(text));
    HistoryFormat format = formatOf(file.text());
    return new HistoryFile(
        format == HistoryFormat.EDN && isKeyValue(history) ? HistoryFormat.KV : format, history);
  }

  private static HistoryFormat formatOf(String text) {
    if (JSON.matcher(text).lookingAt()) {
      return HistoryFormat.JSONL;
    }
    if (EDN.matcher(text).lookingAt()) {
      return HistoryFormat.EDN;
    }
    if (PRINTED_EVENT.matcher(text).find()) {
      return HistoryFormat.ETCD;
    }
    throw new MalformedHistoryException(
        1,
        "unknown format; expected events in EDN, in JSON, or as Jepsen prints them, plain or compressed with gzip");
  }

  private static boolean isKeyValue(History history) {
    return history.size() > 0
        && IntStream.range(0, history.size())
            .allMatch(at -> history.key(at) != null && OF_KEY_VALUE.contains(history.f(at)));
  }
}
