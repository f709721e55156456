package dev.palisade.kv.flight;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.palisade.proto.kv.AnomalyEvent;
import dev.palisade.proto.kv.NodeEvent;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the newest events of a node in a ring of 1 MiB, with the JVM's garbage collections and the
 * load of the processors. Until {@link #start} it costs nothing. Thread-safe.
 */
public final class FlightRecording implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** When everything is slow, a few slow calls show as much as all of them. */
  private static final int MOST_CALLS_PER_SECOND = 100;

  private static final String COLLECTIONS = "jdk.GarbageCollection";
  private static final String LOAD = "jdk.CPULoad";

  /** Everything that may be in the recording. */
  private static final Set<String> EVENTS =
      Set.of(CallRecord.NAME, RoleRecord.NAME, FindingRecord.NAME, COLLECTIONS, LOAD);

  private static final Duration LOAD_EVERY = Duration.ofSeconds(10);

  private final int node;
  private final Path folder;

  /** The second in the upper half, and how many calls it had in the lower one. */
  private final AtomicLong calls = new AtomicLong();

  private volatile boolean isOn;

  /** Guarded by this. */
  private @Nullable Recording recording;

  /**
   * Creates it without starting.
   *
   * @param node whose events these are
   * @param folder for short-lived files; everything in it is deleted at the start
   */
  public FlightRecording(int node, Path folder) {
    this.node = node;
    this.folder = folder;
  }

  /** Adds an event. Lines of the log are left out, and calls beyond the first 100 of a second. */
  public void add(NodeEvent event) {
    if (isOn && (!event.hasCall() || hasRoomForCall(event.getAtMillis() / 1_000))) {
      commit(event);
    }
  }

  private boolean hasRoomForCall(long second) {
    long now =
        calls.updateAndGet(before -> before >> 32 == second ? before + 1 : (second << 32) + 1);
    return (now & 0xffff_ffffL) <= MOST_CALLS_PER_SECOND;
  }

  private void commit(NodeEvent event) {
    long at = event.getAtMillis();
    switch (event.getEventCase()) {
      case CALL -> CallRecord.commit(node, at, event.getCall());
      case ROLE -> RoleRecord.commit(node, at, event.getRole());
      case VERDICT ->
          FindingRecord.commit(
              node,
              at,
              event.getVerdict().getKind(),
              event.getVerdict().getSentence(),
              event.getVerdict().getEnded());
      case ANOMALY -> {
        AnomalyEvent anomaly = event.getAnomaly();
        String evidence =
            String.format(
                Locale.ROOT,
                "%.1f %s, usually %.1f",
                anomaly.getValue(),
                anomaly.getUnit(),
                anomaly.getBaseline());
        FindingRecord.commit(node, at, anomaly.getSeries(), evidence, anomaly.getEnded());
      }
      case LOG, EVENT_NOT_SET -> {}
    }
  }

  /**
   * Starts to record. This takes some tenths of a second of processor time, so it should wait until
   * the node serves clients. Does nothing if it has started.
   *
   * @param before what happened until now, to be recorded first
   */
  public synchronized void start(List<NodeEvent> before) {
    if (recording != null || !FlightRecorder.isAvailable()) {
      return;
    }
    try {
      configure();
      Recording started = new Recording();
      started.setName("palisade-n" + node);
      started.setToDisk(false); // Nothing may compete with the log for the disk.
      started.enable(CallRecord.class);
      started.enable(RoleRecord.class);
      started.enable(FindingRecord.class);
      started.enable(COLLECTIONS);
      started.enable(LOAD).withPeriod(LOAD_EVERY);
      started.start();
      recording = started;
    } catch (IOException | JMException | IllegalStateException e) {
      LOG.info("there will be no flight recording: {}", e.toString());
      return;
    }
    before.forEach(this::commit);
    isOn = true;
  }

  /** Small buffers, and no files outside of the folder. An operator's own settings stay. */
  private void configure() throws IOException, JMException {
    if (FlightRecorder.isInitialized()) {
      Files.createDirectories(folder);
      return;
    }
    deleteFiles();
    Files.createDirectories(folder);
    String[] settings = {
      "repositorypath=\"" + folder.toAbsolutePath() + "\"", "memorysize=1M", "globalbuffersize=64k"
    };
    ManagementFactory.getPlatformMBeanServer()
        .invoke(
            new ObjectName("com.sun.management:type=DiagnosticCommand"),
            "jfrConfigure",
            new Object[] {settings},
            new String[] {String[].class.getName()});
  }

  /** A process that was killed could not delete them. */
  private void deleteFiles() throws IOException {
    if (Files.isDirectory(folder)) {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /**
   * The recording so far, in the format that {@code jfr} and JDK Mission Control read; empty if it
   * has not started.
   *
   * @throws IOException if the disk fails
   */
  public synchronized byte[] content() throws IOException {
    if (recording == null) {
      return new byte[0];
    }
    Path file = folder.resolve("copy.jfr");
    Path own = folder.resolve("own.jfr");
    try {
      recording.dump(file);
      // The JVM has one buffer for all recordings: that of an operator adds the environment.
      try (RecordingFile all = new RecordingFile(file)) {
        all.write(own, event -> EVENTS.contains(event.getEventType().getName()));
      }
      return Files.readAllBytes(own);
    } finally {
      Files.deleteIfExists(file);
      Files.deleteIfExists(own);
    }
  }

  @Override
  public synchronized void close() {
    isOn = false;
    if (recording != null) {
      recording.close();
      recording = null;
    }
  }
}
