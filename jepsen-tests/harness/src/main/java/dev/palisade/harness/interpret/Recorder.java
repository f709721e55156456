package dev.palisade.harness.interpret;

import dev.palisade.checker.history.Op;
import dev.palisade.checker.internal.json.JsonText;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes a history as JSON lines during the run. Thread-safe. */
public final class Recorder implements AutoCloseable {
  private final BufferedWriter out;
  private boolean closed;

  /** Starts an empty history in a file. */
  public Recorder(Path file) throws IOException {
    out = Files.newBufferedWriter(file);
  }

  /** Appends an event; ignored after the file was closed. */
  synchronized void add(Op op) {
    if (closed) {
      return;
    }
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("index", (long) op.index());
    line.put("process", (long) op.process());
    line.put("type", op.type().name().toLowerCase(Locale.ROOT));
    line.put("f", op.f());
    if (op.key() != null) {
      line.put("key", op.key());
    }
    line.put("value", op.value());
    line.put("time", op.timeNanos());
    line.putAll(op.extra());
    try {
      out.write(JsonText.of(line));
      out.newLine();
    } catch (IOException e) {
      throw new UncheckedIOException("could not write the history", e);
    }
  }

  /** Flushes recorded events to the operating system. */
  synchronized void flush() {
    try {
      if (!closed) {
        out.flush();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("could not write the history", e);
    }
  }

  /** Completes the file. Idempotent. */
  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      out.close();
    }
  }
}
