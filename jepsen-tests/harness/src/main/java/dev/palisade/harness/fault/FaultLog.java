package dev.palisade.harness.fault;

import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.harness.net.Link;
import dev.palisade.harness.verdict.CheckResult;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes {@code faults.jsonl} during the run. Thread-safe. */
final class FaultLog implements AutoCloseable {
  private final BufferedWriter out;
  private boolean closed;

  FaultLog(Path file) throws IOException {
    out = Files.newBufferedWriter(file);
  }

  /** A fault is in effect. */
  void began(String id, Fault fault, Injection injection, long nanos) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("id", id);
    line.put("name", fault.name());
    line.put("family", fault.family().word());
    line.put("begin", nanos);
    line.put("nodes", injection.nodes().stream().map(Long::valueOf).toList());
    line.put("links", injection.links().stream().map(Object::toString).toList());
    line.put("description", injection.description());
    write(line);
  }

  /** A fault was healed, with start and end of the healing. */
  void ended(String id, long nanos, long doneNanos) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("id", id);
    line.put("end", nanos);
    line.put("healed", doneNanos);
    write(line);
  }

  /** From now on nothing passes these links, whichever fault cut them. */
  void cut(long number, Collection<Link> links, long nanos) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("cut", number);
    line.put("time", nanos);
    line.put("links", links.stream().map(Object::toString).toList());
    write(line);
  }

  /** The cut is about to be removed. */
  void joining(long number, long nanos) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("joining", number);
    line.put("time", nanos);
    write(line);
  }

  /** The membership is as requested, and every member has a vote. */
  void settled(Collection<Integer> members, long nanos) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("note", "settled");
    line.put("time", nanos);
    line.put("description", "membership is as requested");
    line.put("members", members.stream().map(Long::valueOf).toList());
    write(line);
  }

  /** The result of a forced failover. */
  void failover(CheckResult result, long nanos) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("note", "failover");
    line.put("time", nanos);
    line.put("description", result.name());
    line.put("check", result.fields());
    write(line);
  }

  /** A condition has held from one time until now; the calls that began before another count. */
  void condition(Condition condition, Condition.Effect effect, long from, long until, long nanos) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>(effect.figures());
    line.put("note", "condition");
    line.put("time", nanos);
    line.put("description", effect.text());
    line.put("condition", condition.name());
    line.put("proven", effect.isProven());
    line.put("from", from);
    line.put("until", until);
    write(line);
  }

  /** Records anything else of interest. */
  void note(String what, String text, long nanos) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("note", what);
    line.put("time", nanos);
    line.put("description", text);
    write(line);
  }

  private synchronized void write(Map<String, @Nullable Object> line) {
    if (closed) {
      return;
    }
    try {
      out.write(JsonText.of(line));
      out.newLine();
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("could not write faults.jsonl", e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    out.close();
  }
}
