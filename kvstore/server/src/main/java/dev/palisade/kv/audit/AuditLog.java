package dev.palisade.kv.audit;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log on a thread of its own, and syncs all waiting records together. Clients
 * never wait for it. If records arrive faster than the disk can write them, or the disk fails, the
 * log says how many are missing. Refusals of strangers have only a small share of it; see {@link
 * StrangersShare}. Thread-safe.
 */
public final class AuditLog implements AuditTrail {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.audit");
  private static final Job JOB = Job.timer("audit", REPORT).atStop(Stop.finish(Stop.USUAL_MILLIS));

  private static final int MOST_WAITING = 16_384;

  /** Clients decide how long keys and names are, and how fast they are refused. */
  private static final long MOST_WAITING_BYTES = 4 << 20;

  /** Records are written in pieces of about this size. */
  private static final int PIECE_CHARACTERS = 256 << 10;

  /** The least time between two syncs. */
  private static final long PAUSE_MILLIS = 100;

  private static final long FILE_BYTES = 64L << 20;
  private static final int MOST_FILES = 16;

  /** A record has at most the longest key twice, with six characters for each of its bytes. */
  private static final int LONGEST_RECORD_BYTES = 256 << 10;

  private final Path folder;
  private final Set<AuditedAction.Kind> wanted;
  private final AuditText text;
  private final ArrayBlockingQueue<AuditedAction> waiting = new ArrayBlockingQueue<>(MOST_WAITING);
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicLong lost = new AtomicLong();
  private final StrangersShare strangers = new StrangersShare();
  private final Worker writing;

  /** Whether a write is scheduled or under way. */
  private final AtomicBoolean isDue = new AtomicBoolean();

  // For the writing thread.
  private @Nullable FileChannel file;
  private long number;
  private long failures;
  private String hash = Chain.START;

  /**
   * Continues the log in this folder, which it creates for the first record. When the jobs stop, it
   * writes what has come in.
   *
   * @param most the last kind of actions to record, in the order of {@link AuditedAction.Kind}
   * @param hashesKeys whether keys and names appear as their SHA-256 only
   */
  public AuditLog(Jobs jobs, Path folder, AuditedAction.Kind most, boolean hashesKeys) {
    this.folder = folder;
    wanted = EnumSet.range(AuditedAction.Kind.STRANGER, most);
    text = new AuditText(hashesKeys);
    writing = jobs.start(JOB);
    jobs.atStop(() -> writing.execute(this::writeLast));
    jobs.measure(() -> List.of(new QueueUse("audit", waiting.size(), MOST_WAITING)));
  }

  @Override
  public boolean wants(AuditedAction.Kind kind) {
    return wanted.contains(kind);
  }

  @Override
  public void add(AuditedAction action) {
    if (action.kind() == AuditedAction.Kind.STRANGER && !strangers.hasRoom(System.nanoTime())) {
      return;
    }
    long bytes = bytesOf(action);
    boolean hasRoom = waitingBytes.addAndGet(bytes) <= MOST_WAITING_BYTES;
    if (!hasRoom || !waiting.offer(action)) {
      waitingBytes.addAndGet(-bytes);
      lost.incrementAndGet();
    }
    scheduleWrite();
  }

  private static long bytesOf(AuditedAction action) {
    return action.subject().length + action.evidence().length();
  }

  private void scheduleWrite() {
    if (!isDue.get() && !waiting.isEmpty() && isDue.compareAndSet(false, true)) {
      var _ = writing.schedule(() -> writeWaiting(false), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void writeLast() {
    writeWaiting(true);
    closeFile();
  }

  private void writeWaiting(boolean isLast) {
    List<AuditedAction> actions = new ArrayList<>();
    waiting.drainTo(actions);
    try {
      write(actions, isLast);
    } finally {
      waitingBytes.addAndGet(-actions.stream().mapToLong(AuditLog::bytesOf).sum());
      isDue.set(false);
      scheduleWrite();
    }
  }

  private void write(List<AuditedAction> actions, boolean isLast) {
    boolean tellsOfStrangers =
        isLast || actions.stream().anyMatch(each -> each.kind() == AuditedAction.Kind.STRANGER);
    long unrecorded = tellsOfStrangers ? strangers.takeUnrecorded() : 0;
    if (actions.isEmpty() && unrecorded == 0 && lost.get() == 0) {
      return;
    }
    long missing = lost.getAndSet(0);
    try {
      FileChannel into = file == null ? open() : file;
      if (into.size() >= FILE_BYTES) {
        closeFile();
        into = begin();
      }
      StringBuilder lines = new StringBuilder();
      if (missing > 0) {
        append(lines, AuditText.lost(++number, Instant.now(), missing));
      }
      if (unrecorded > 0) {
        append(lines, AuditText.strangers(++number, Instant.now(), unrecorded));
      }
      Instant now = Instant.now();
      for (AuditedAction action : actions) {
        append(lines, text.of(++number, now, action));
        if (lines.length() >= PIECE_CHARACTERS) {
          put(into, lines);
          lines.setLength(0);
        }
      }
      put(into, lines);
      into.force(false);
      failures = 0;
    } catch (IOException | RuntimeException e) {
      lost.addAndGet(missing + unrecorded + actions.size());
      closeFile();
      if (!(e instanceof IOException || e instanceof UncheckedIOException)) {
        writing.failed(e);
      } else if (Long.bitCount(++failures) == 1) { // The node's log may be on the same disk.
        LOG.atError()
            .log(
                "cannot write the audit log in {}: {}; {} records are lost", folder, e, lost.get());
      }
    }
  }

  private void append(StringBuilder lines, String record) {
    hash = Chain.next(hash, record);
    lines.append(Chain.line(record, hash)).append('\n');
  }

  /** Continues the newest file after its last whole record. */
  private FileChannel open() throws IOException {
    List<Path> existing = AuditFiles.in(folder);
    if (existing.isEmpty()) {
      createFolder();
      hash = Chain.START;
      number = 0;
      return begin();
    }
    Path newest = existing.getLast();
    long from;
    String end;
    try (RandomAccessFile reading = new RandomAccessFile(newest.toFile(), "r")) {
      from = Math.max(0, reading.length() - LONGEST_RECORD_BYTES);
      reading.seek(from);
      byte[] tail = new byte[(int) (reading.length() - from)];
      reading.readFully(tail);
      end = new String(tail, StandardCharsets.ISO_8859_1);
    }
    int newline = end.lastIndexOf('\n');
    if (newline < 0 && from == 0) {
      // The disk was full, or the power failed, when the file began. It has no record, and the next
      // one continues the chain of the file before.
      Files.delete(newest);
      return open();
    }
    String last = end.substring(end.lastIndexOf('\n', newline - 1) + 1, Math.max(0, newline));
    if (Chain.hashOf(last).isEmpty()) {
      return begin(); // It was changed: verify finds it.
    }
    hash = Chain.hashOf(last);
    number = numberOf(last);
    FileChannel channel = FileChannel.open(newest, StandardOpenOption.WRITE);
    file = channel;
    channel.truncate(from + newline + 1);
    channel.position(from + newline + 1);
    return channel;
  }

  private static long numberOf(String line) {
    String digits = line.replaceFirst("^\\{\"number\":(\\d{1,18}),.*$", "$1");
    return digits.matches("\\d+") ? Long.parseLong(digits) : 0;
  }

  /** Begins the next file, and deletes the oldest if there are too many. */
  private FileChannel begin() throws IOException {
    List<Path> existing = AuditFiles.in(folder);
    for (int i = 0; i <= existing.size() - MOST_FILES; i++) {
      Files.delete(existing.get(i));
    }
    FileChannel channel =
        FileChannel.open(
            AuditFiles.next(folder, existing),
            EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    file = channel;
    StringBuilder first = new StringBuilder();
    append(first, AuditText.beginning(++number, Instant.now(), hash));
    put(channel, first);
    return channel;
  }

  private void createFolder() throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(
          folder,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
  }

  private static void put(FileChannel into, StringBuilder lines) throws IOException {
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(lines.toString());
    while (bytes.hasRemaining()) {
      into.write(bytes);
    }
  }

  private void closeFile() {
    FileChannel open = file;
    file = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        LOG.warn("cannot close the audit log: {}", e.getMessage());
      }
    }
  }
}
