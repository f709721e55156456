package dev.palisade.checker.format;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.internal.json.JsonReader;
import dev.palisade.checker.internal.json.JsonText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The file formats of histories. A file that is not a valid history is refused, with line and
 * reason.
 *
 * <pre>
 *   History history = HistoryFormat.EDN.read(Path.of("history.edn"));
 *   Files.writeString(path, HistoryFormat.JSONL.write(history));
 * </pre>
 */
public enum HistoryFormat {
  /**
   * Jepsen's EDN: events in a vector or list, or one after the other; each is a map, a tagged
   * record, or {@code [process type f value]}.
   */
  EDN,
  /**
   * JSON objects with process, type, f, key, value, index and time. They are written one a line,
   * and also read indented or from an array.
   */
  JSONL,
  /** The printed history or the log of a Jepsen run, of any object; read only. */
  ETCD,
  /** EDN of a key-value store with {@code :key}, one event a line. */
  KV;

  private static final Pattern JSON_ARRAY = Pattern.compile("\\s*+\\[\\s*+[{\\[\\]]");
  private static final Pattern INDENTED_JSON = Pattern.compile("\\s*+\\{\\h*+\\R");

  /**
   * Reads a history from a file in UTF-8 or UTF-16. It may be compressed with gzip, whatever its
   * name.
   *
   * @throws MalformedHistoryException if it is not a history
   * @throws IOException if it cannot be read
   */
  public History read(Path file) throws IOException {
    return FileText.of(Files.readAllBytes(file)).history(this::parse);
  }

  /**
   * Reads a history from a stream, up to its end.
   *
   * @throws MalformedHistoryException if it is not a history
   * @throws IOException if it cannot be read
   */
  public History read(InputStream in) throws IOException {
    return FileText.of(in.readAllBytes()).history(this::parse);
  }

  /**
   * Reads one value as written in this format: JSON for {@link #JSONL}, otherwise EDN.
   *
   * @throws MalformedHistoryException if it is not exactly one value
   */
  public @Nullable Object parseValue(String text) {
    if (this == JSONL) {
      return JsonText.parse(text, 1);
    }
    EdnReader edn = new EdnReader(new TextCursor(text, 1));
    Object value = edn.read();
    if (!edn.atEnd()) {
      throw new MalformedHistoryException(1, "unexpected text after the value");
    }
    return value;
  }

  /**
   * Reads a history from a text.
   *
   * @throws MalformedHistoryException if it is not a history
   */
  public History parse(String text) {
    if (text.isBlank()) {
      throw new MalformedHistoryException(1, "the file is empty; an empty history in EDN is []");
    }
    return switch (this) {
      case EDN -> parseEdn(text);
      case KV -> withKeys(parseEdn(text));
      case JSONL -> parseJson(text);
      case ETCD -> EtcdLog.read(text);
    };
  }

  /**
   * The history as a text.
   *
   * @throws UnsupportedOperationException for {@link #ETCD}, which is read only
   */
  public String write(History history) {
    StringBuilder text = new StringBuilder();
    for (int position = 0; position < history.size(); position++) {
      write(history, position, text);
    }
    return text.toString();
  }

  /**
   * Writes the history event by event, so that a long one is not held in memory twice.
   *
   * @throws UnsupportedOperationException for {@link #ETCD}, which is read only
   */
  public void write(History history, Appendable out) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int position = 0; position < history.size(); position++) {
      line.setLength(0);
      write(history, position, line);
      out.append(line);
    }
  }

  private void write(History history, int position, StringBuilder text) {
    switch (this) {
      case EDN, KV -> EdnWriter.event(OpFields.fields(history, position), text);
      case JSONL -> text.append(JsonText.of(OpFields.fields(history, position)));
      case ETCD ->
          throw new UnsupportedOperationException(
              "histories cannot be written as an etcd log; use EDN or JSONL");
    }
    text.append('\n');
  }

  /**
   * Reads JSON lines whose writer may have been interrupted: an incomplete last line is skipped.
   * Holds only one line at a time besides the history. A file without events is an empty history.
   *
   * @throws MalformedHistoryException if any other line is not an event
   * @throws IOException if it cannot be read
   */
  public static History readUnfinished(Path file) throws IOException {
    History.Builder history = History.builder();
    ProcessNumbers processes = new ProcessNumbers(history);
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8))) {
      int number = 0;
      String line = in.readLine();
      while (line != null) {
        int at = ++number;
        String next = in.readLine();
        Optional<Op> op =
            line.isBlank() ? Optional.empty() : event(line, at, next == null, processes);
        op.ifPresent(found -> history.add(at, found));
        line = next;
      }
    }
    return history.build();
  }

  private static Optional<Op> event(
      String line, int number, boolean isLast, ProcessNumbers processes) {
    Object fields;
    try {
      fields = JsonText.parse(line, number);
    } catch (MalformedHistoryException torn) {
      if (isLast) {
        return Optional.empty();
      }
      throw torn;
    }
    return OpFields.op(number, fields, processes);
  }

  private static History parseEdn(String text) {
    EdnReader in = new EdnReader(new TextCursor(text, 1));
    History.Builder history = History.builder();
    ProcessNumbers processes = new ProcessNumbers(history);
    if (in.takesSequence()) {
      while (!in.endsSequence()) {
        addEdn(in, history, processes);
      }
      if (!in.atEnd()) {
        throw new MalformedHistoryException(
            in.line(), "unexpected text after the " + in.sequenceName() + " of events");
      }
    } else {
      while (!in.atEnd()) {
        addEdn(in, history, processes);
      }
    }
    return history.build();
  }

  private static History withKeys(History history) {
    for (int at = 0; at < history.size(); at++) {
      if (history.key(at) == null) {
        throw new MalformedHistoryException(history.line(at), "the event has no key");
      }
    }
    return history;
  }

  private static void addEdn(EdnReader in, History.Builder history, ProcessNumbers processes) {
    int line = in.line();
    OpFields.op(line, in.read(), processes).ifPresent(op -> history.add(line, op));
  }

  private static History parseJson(String text) {
    History.Builder history = History.builder();
    ProcessNumbers processes = new ProcessNumbers(history);
    ObjIntConsumer<@Nullable Object> add =
        (event, line) -> OpFields.op(line, event, processes).ifPresent(op -> history.add(line, op));
    if (JSON_ARRAY.matcher(text).lookingAt()) {
      JsonReader.readElements(text, add);
    } else if (INDENTED_JSON.matcher(text).lookingAt()) {
      JsonReader.readValues(text, add);
    } else {
      // Line by line, so that an error names the torn line and not the next one.
      int number = 0;
      for (String line : text.lines().toList()) {
        number++;
        if (!line.isBlank()) {
          add.accept(JsonText.parse(line, number), number);
        }
      }
    }
    return history.build();
  }
}
