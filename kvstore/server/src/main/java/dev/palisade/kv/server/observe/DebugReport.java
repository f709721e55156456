package dev.palisade.kv.server.observe;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.palisade.kv.admin.Health;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.admin.Metrics;
import dev.palisade.kv.admin.NodeReadings;
import dev.palisade.kv.admin.ObservedNode;
import dev.palisade.kv.flight.FlightRecording;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.proto.kv.LogLine;
import dev.palisade.proto.kv.NodeEvent;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.JobFigures;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows about itself, as files for a debug bundle. They contain no values and no
 * secrets, but the keys of slow and refused calls. Thread-safe.
 */
public final class DebugReport implements AutoCloseable {
  /** The limit of each of the seven texts; all files together have less than 8 MiB. */
  private static final int MOST_TEXT_BYTES = 768 << 10;

  /** More than the ring of the flight recording. */
  private static final int MOST_RECORDING_BYTES = 2 << 20;

  /**
   * The flight recorder starts this long after the node, so that it does not slow down the start
   * and the first clients.
   */
  private static final long RECORDER_MILLIS = 120_000;

  private static final Job RECORDER =
      Job.timer("flight-recorder", REPORT).atLowPriority().atStop(Stop.interrupt(0));

  private static final JsonFormat.Printer JSON =
      JsonFormat.printer().omittingInsignificantWhitespace();

  private interface Content {
    byte[] bytes() throws IOException;
  }

  private final String settings;
  private final RecentEvents events;
  private final FlightRecording flight;
  private final Worker recorder;
  private volatile @Nullable ObservedNode node;

  /** Created when first needed. Guarded by this. */
  private @Nullable Metrics metrics;

  /** Starts the flight recorder. Guarded by this. */
  private @Nullable Future<?> starting;

  /**
   * @param settings of the node, without secrets
   */
  public DebugReport(Jobs jobs, String settings, RecentEvents events, FlightRecording flight) {
    this.settings = settings;
    this.events = events;
    this.flight = flight;
    recorder = jobs.start(RECORDER);
  }

  /**
   * Describes this node from now on; null while there is none. Two minutes after the first one, the
   * flight recording starts.
   */
  public synchronized void show(@Nullable ObservedNode now) {
    node = now;
    if (now != null && starting == null) {
      starting =
          recorder.schedule(
              () -> flight.start(events.after(0)), RECORDER_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private @Nullable ObservedNode shown() {
    return node;
  }

  @Override
  public synchronized void close() {
    node = null;
    if (starting != null) {
      starting.cancel(true);
      starting = null;
    }
    flight.close();
    if (metrics != null) {
      metrics.close();
      metrics = null;
    }
  }

  /** The files by name, as they are now. Takes some tenths of a second. One caller at a time. */
  public Map<String, byte[]> files() {
    Map<String, byte[]> files = new TreeMap<>();
    add("settings.txt", () -> utf8(settings), files);
    add("process.txt", () -> utf8(ProcessText.process()), files);
    add("threads.txt", () -> utf8(ProcessText.threads()), files);
    add("log.txt", () -> utf8(log()), files);
    add("events.jsonl", () -> utf8(eventsAsJson()), files);
    add("metrics.txt", () -> metrics().scrape(null).body(), files);
    add("status.txt", () -> utf8(status()), files);
    files.put("flight.jfr", recording());
    return files;
  }

  /** If a file cannot be collected, it says why, and the others are still collected. */
  private static void add(String name, Content content, Map<String, byte[]> files) {
    byte[] bytes;
    try {
      bytes = content.bytes();
    } catch (IOException | RuntimeException e) {
      bytes = utf8("not available: " + e + "\n");
    }
    int most = MOST_TEXT_BYTES;
    files.put(name, bytes.length > most ? Arrays.copyOf(bytes, most) : bytes);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private synchronized Metrics metrics() {
    if (metrics == null) {
      metrics = new Metrics(this::shown, ErrorStatus::codeName, List::of);
    }
    return metrics;
  }

  /** Empty if there is none. */
  private byte[] recording() {
    flight.start(events.after(0));
    try {
      byte[] content = flight.content();
      return content.length <= MOST_RECORDING_BYTES ? content : new byte[0];
    } catch (IOException e) {
      return new byte[0];
    }
  }

  private String log() {
    StringBuilder text = new StringBuilder();
    for (NodeEvent event : events.after(0)) {
      if (event.hasLog()) {
        LogLine line = event.getLog();
        text.append(Instant.ofEpochMilli(event.getAtMillis())).append(' ').append(line.getLevel());
        text.append(line.getId().isEmpty() ? " " : " " + line.getId() + " ");
        text.append(line.getMessage()).append('\n');
      }
    }
    return text.toString();
  }

  private String eventsAsJson() throws InvalidProtocolBufferException {
    StringBuilder text = new StringBuilder();
    for (NodeEvent event : events.after(0)) {
      text.append(JSON.print(event)).append('\n');
    }
    return text.toString();
  }

  private String status() {
    ObservedNode now = node;
    if (now == null) {
      return "the node is starting or repairing itself; its log says how far it is\n";
    }
    NodeReadings readings = now.readings();
    Status status = readings.status();
    StringBuilder text = new StringBuilder();
    text.append(
        "%s in term %d, leader %s\n"
            .formatted(
                RecentEvents.nameOf(status.role()),
                status.term(),
                status.leader() == null ? "unknown" : status.leader()));
    text.append(
        "entries: last %d, durable %d, committed %d, applied %d\n"
            .formatted(
                status.lastIndex(),
                status.durableIndex(),
                status.commitIndex(),
                readings.appliedIndex()));
    status.peers().forEach(peer -> text.append(peer).append('\n'));
    text.append("\nalive:\n");
    Health.alive(readings).forEach(check -> append(check, text));
    text.append("\nready:\n");
    Health.ready(readings).forEach(check -> append(check, text));
    List<Verdict> verdicts = readings.node().health().verdicts();
    text.append("\nwhat the nodes observe:\n");
    text.append(verdicts.isEmpty() ? "no failure\n" : "");
    verdicts.forEach(verdict -> text.append(verdict.sentence()).append('\n'));
    text.append("\nbackground jobs:\n");
    for (JobFigures job : readings.jobs()) {
      text.append(
          "%s: busy for %,d ms, %,d failures\n"
              .formatted(job.name(), job.busyNanos() / 1_000_000, job.failures()));
    }
    return text.toString();
  }

  private static void append(HealthCheck check, StringBuilder text) {
    text.append(check.passed() ? "[+] " : "[-] ").append(check.name());
    text.append(": ").append(check.detail()).append('\n');
  }
}
