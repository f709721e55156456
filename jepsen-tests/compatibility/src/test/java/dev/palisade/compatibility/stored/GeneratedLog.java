package dev.palisade.compatibility.stored;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Expands a script into logs that are too long to freeze, and applies them. The head of {@code
 * limits.script} describes the language. Frozen scripts depend on it: extend it, but never change
 * the bytes that a script stands for.
 */
final class GeneratedLog {
  private static final Pattern WORD = Pattern.compile("'[^']*'(?:~\\d+)?|\\S+");
  private static final long FIRST_HLC = 1_000_000_000_000L << 16;
  private static final int BATCH_ENTRIES = 500;
  private static final int SHOWN_BYTES = 240;

  private final Internals.Machine machine = new Internals.Machine(Map.of());
  private final Map<String, Long> labels = new HashMap<>();
  private long index;

  private GeneratedLog() {}

  /**
   * The lines of each log by its name, without comments. The common lines start every log of "==".
   */
  static Map<String, List<String>> logsOf(List<String> script) {
    Map<String, List<String>> logs = new LinkedHashMap<>();
    List<String> common = new ArrayList<>();
    List<String> current = common;
    for (String line : script) {
      if (line.startsWith("== ")) {
        current = new ArrayList<>(common);
        logs.put(line.substring(3), current);
      } else if (line.startsWith("=== ")) {
        current = new ArrayList<>();
        logs.put(line.substring(4), current);
      } else if (!line.isBlank() && !line.startsWith("//")) {
        current.add(line);
      }
    }
    return logs;
  }

  /**
   * Applies one log to an empty state. For each line, the result says how many outcomes had which
   * code, shows the last one, and has a digest of all of them and the state hash afterwards.
   */
  static List<String> run(List<String> lines) {
    GeneratedLog log = new GeneratedLog();
    return lines.stream().map(log::apply).toList();
  }

  private String apply(String line) {
    List<String> words = WORD.matcher(line).results().map(MatchResult::group).toList();
    if (words.get(1).equals("=")) {
      labels.put(words.getFirst(), index + 1);
      words = words.subList(2, words.size());
    }
    int count = Integer.parseInt(words.getFirst());
    int kind = words.get(1).equals("kind") ? Integer.parseInt(words.get(2)) : LogEntry.COMMAND;
    List<String> fields = words.subList(words.indexOf(":") + 1, words.size());
    MessageDigest digest = sha256();
    Map<Integer, Integer> codes = new TreeMap<>();
    ByteString last = ByteString.EMPTY;
    for (int from = 0; from < count; from += BATCH_ENTRIES) {
      List<LogEntry> batch = new ArrayList<>();
      for (int number = from; number < Math.min(count, from + BATCH_ENTRIES); number++) {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        write(payload, fields, number, 0);
        index++;
        ByteString bytes = ByteString.copyFrom(payload.toByteArray());
        batch.add(new LogEntry(index, 1, kind, FIRST_HLC + (index << 16), bytes));
      }
      for (ByteString outcome : machine.apply(batch)) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(outcome.size()).array());
        digest.update(outcome.asReadOnlyByteBuffer());
        codes.merge(outcome.isEmpty() ? 0 : (int) outcome.byteAt(1), 1, Integer::sum);
        last = outcome;
      }
    }
    return "codes %s, last \"%s\", digest %s, state hash %s"
        .formatted(
            codes,
            TextFormat.escapeBytes(last.substring(0, Math.min(last.size(), SHOWN_BYTES))),
            HexFormat.of().formatHex(digest.digest(), 0, 8),
            machine.stateHash());
  }

  private void write(ByteArrayOutputStream out, List<String> fields, int entry, int item) {
    for (int at = 0; at < fields.size(); at++) {
      String field = fields.get(at);
      if (field.startsWith("[")) {
        int end = at + fields.subList(at, fields.size()).indexOf("]");
        int items = Integer.parseInt(field.substring(1));
        writeVarint(out, items);
        for (int each = 0; each < items; each++) {
          write(out, fields.subList(at + 1, end), entry, each);
        }
        at = end;
      } else if (field.startsWith("'")) {
        byte[] text = textOf(field, entry, item).getBytes(StandardCharsets.UTF_8);
        writeVarint(out, text.length);
        out.writeBytes(text);
      } else if (field.startsWith("$")) { // The time of that entry in microseconds.
        writeVarint(out, 1_000 * ((FIRST_HLC >> 16) + sumOf(field.substring(1), entry, item)));
      } else if (field.startsWith("0x")) {
        out.writeBytes(HexFormat.of().parseHex(field.substring(2)));
      } else {
        writeVarint(out, sumOf(field, entry, item));
      }
    }
  }

  private static String textOf(String field, int entry, int item) {
    int end = field.lastIndexOf('\'');
    String text =
        field
            .substring(1, end)
            .replace("#", Integer.toString(entry))
            .replace("%", Integer.toString(item));
    int length = end + 1 == field.length() ? 0 : Integer.parseInt(field.substring(end + 2));
    return text + "a".repeat(Math.max(0, length - text.length()));
  }

  private long sumOf(String field, int entry, int item) {
    long sum = 0;
    for (String term : field.split("\\+", -1)) {
      sum +=
          switch (term) {
            case "#" -> entry;
            case "%" -> item;
            default ->
                Character.isLetter(term.charAt(0))
                    ? Objects.requireNonNull(labels.get(term), term)
                    : Long.parseLong(term);
          };
    }
    return sum;
  }

  private static void writeVarint(ByteArrayOutputStream out, long number) {
    long rest = number;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      out.write((int) (rest & 0x7f) | 0x80);
    }
    out.write((int) rest);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this JDK has no SHA-256", e);
    }
  }
}
