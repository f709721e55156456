package dev.palisade.kv.history;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes the command that rewinds one key, for a POSIX shell.
 *
 * @param options further arguments, such as those that name the cluster
 */
public record UndoCommand(ByteString key, List<String> options) {
  private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w/.-][\\w/.:,=-]*");

  /** Other text may change on its way through a browser, a clipboard and a terminal. */
  private static final Pattern SURVIVES_PASTING = Pattern.compile("[ -~]+");

  String backTo(long revision) {
    List<String> words = new ArrayList<>(List.of("palisade", "rewind"));
    words.addAll(options);
    words.addAll(List.of("--exact", "--at-revision", Long.toString(revision)));
    String text = key.toStringUtf8();
    if (!SURVIVES_PASTING.matcher(text).matches()) {
      words.addAll(List.of("--hex", HexFormat.of().formatHex(key.toByteArray())));
    } else if (text.startsWith("-")) {
      words.addAll(List.of("--", text));
    } else {
      words.add(text);
    }
    return words.stream().map(UndoCommand::quoted).collect(Collectors.joining(" "));
  }

  /** One word of any command that an operator will paste. */
  public static String quoted(String word) {
    return NEEDS_NO_QUOTES.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
