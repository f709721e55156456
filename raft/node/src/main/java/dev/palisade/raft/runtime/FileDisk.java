package dev.palisade.raft.runtime;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.log.Disk;
import dev.palisade.raft.log.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory of this machine. Only one process at a time can use it: a lock file excludes others.
 * A separate thread prepares the next file, a spare file of zeros that {@link #create} renames. It
 * writes and syncs the zeros in small pieces with pauses. Written all at once, they would delay
 * every sync of the current file, and on all replicas at the same entry. Thread-safe.
 */
public final class FileDisk implements Disk, AutoCloseable {
  private static final Job ZERO_WRITER =
      Job.queue("zero-writer", 1, REPORT).atStop(Stop.finish(Stop.FOREVER));

  private static final String LOCK = "lock";
  private static final String SPARE = "spare.tmp";

  /**
   * Descriptors of lock files that another disk of this process has locked. They stay open, and
   * referenced: closing one, as the garbage collector would, releases the lock (POSIX: a process
   * loses its locks on a file with any descriptor of it).
   */
  private static final Set<FileChannel> NEVER_CLOSED = ConcurrentHashMap.newKeySet();

  private static final int CHUNK_BYTES = 1 << 20;

  /**
   * Linux caches a file in pages as large as the writes that made it, and each sync of a short
   * record goes through the whole page.
   */
  private static final int PAGE_BYTES = 8 << 10;

  /** The pause between two pieces of the spare file; with it, 64 MiB take more than a second. */
  private static final long PAUSE_NANOS = 20_000_000;

  private final Path directory;
  private final FileChannel lockChannel;
  private final DurationCounts syncs = new DurationCounts();
  private final Jobs jobs;
  private final Worker zeroWriter;
  private @Nullable Future<Long> spare;

  /** The spare file is needed now, so the rest is written without pauses. */
  private volatile boolean isSpareWaitedFor;

  private FileDisk(Path directory, FileChannel lockChannel, Jobs jobs) {
    this.jobs = jobs;
    zeroWriter = jobs.start(ZERO_WRITER);
    this.directory = directory;
    this.lockChannel = lockChannel;
  }

  /**
   * Opens the directory, and creates it if it is missing.
   *
   * @throws IOException if it cannot be used, or another process uses it
   */
  public static FileDisk open(Path directory) throws IOException {
    return open(directory, Jobs.withoutNode());
  }

  static FileDisk open(Path directory, Jobs jobs) throws IOException {
    createDurably(directory.toAbsolutePath());
    FileChannel channel =
        FileChannel.open(
            directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (!locked(channel)) {
      throw new IOException(
          directory + " is in use by another process; stop it, or choose another directory");
    }
    Files.deleteIfExists(directory.resolve(SPARE));
    return new FileDisk(directory, channel, jobs.group());
  }

  /** How long the syncs of its files took. */
  DurationCounts syncs() {
    return syncs;
  }

  @Override
  public List<String> list() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.equals(LOCK) && !name.equals(SPARE))
          .sorted()
          .toList();
    }
  }

  @Override
  public synchronized DiskFile create(String name, long bytes) throws IOException {
    Path file = directory.resolve(name);
    if (Files.exists(file)) {
      throw new FileAlreadyExistsException(file.toString());
    }
    if (bytes > PAGE_BYTES && spareBytes() == bytes) { // A small file leaves the spare alone.
      Files.move(directory.resolve(SPARE), file, StandardCopyOption.ATOMIC_MOVE);
    } else {
      writeZeros(file, bytes, _ -> {});
    }
    return open(name);
  }

  @Override
  public synchronized void prepare(long bytes) {
    if (spare == null) {
      isSpareWaitedFor = false;
      CompletableFuture<Long> written = new CompletableFuture<>();
      spare = zeroWriter.offer(() -> writeSpare(bytes, written)) ? written : null;
    }
  }

  private void writeSpare(long bytes, CompletableFuture<Long> written) {
    try {
      Path file = directory.resolve(SPARE);
      Files.deleteIfExists(file);
      writeZeros(file, bytes, this::pause);
      written.complete(bytes);
    } catch (IOException e) {
      written.completeExceptionally(e);
    } finally {
      written.complete(-1L); // After any other failure, the log must not wait for ever.
    }
  }

  /**
   * Writes a file and deletes it. No log may be open on this disk.
   *
   * @throws IOException if the disk takes no new file
   */
  public void probe() throws IOException {
    writeZeros(directory.resolve(SPARE), CHUNK_BYTES, _ -> {});
    delete(SPARE);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new OpenFile(directory.resolve(name), syncs);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.delete(directory.resolve(name));
  }

  @Override
  public void syncDirectory() throws IOException {
    sync(directory);
  }

  @Override
  public void close() throws IOException {
    isSpareWaitedFor = true;
    jobs.close();
    lockChannel.close();
  }

  /** Creates the directory and those above it; their names survive a crash. */
  private static void createDurably(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (Files.isDirectory(directory) || parent == null) {
      return;
    }
    createDurably(parent);
    Files.createDirectories(directory);
    sync(parent);
  }

  private static void sync(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      OpenFile.sync(channel, true);
    }
  }

  private static boolean locked(FileChannel channel) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      if (lock == null) {
        channel.close();
      }
      return lock != null;
    } catch (OverlappingFileLockException e) {
      NEVER_CLOSED.add(channel);
      return false;
    }
  }

  /** Waits for the spare file and uses it; returns -1 if there is none, or if writing it failed. */
  private long spareBytes() throws IOException {
    Future<Long> prepared = spare;
    spare = null;
    if (prepared == null) {
      return -1;
    }
    isSpareWaitedFor = true;
    try {
      return prepared.get();
    } catch (ExecutionException e) {
      return -1; // Writing the file directly will fail with the same error and report it.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while a file was being prepared", e);
    }
  }

  /** What to do between two pieces of a file of zeros. */
  @FunctionalInterface
  private interface Between {
    void pieces(FileChannel channel) throws IOException;
  }

  private void pause(FileChannel channel) throws IOException {
    if (!isSpareWaitedFor) {
      channel.force(false);
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private static void writeZeros(Path file, long bytes, Between between) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE_BYTES);
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (channel) {
      long at = 0;
      while (at < bytes) {
        zeros.clear().limit((int) Math.min(PAGE_BYTES, bytes - at));
        at += channel.write(zeros, at);
        if (at % CHUNK_BYTES == 0) {
          between.pieces(channel);
        }
      }
      channel.force(true);
    } catch (IOException e) {
      Files.deleteIfExists(file); // It may have taken the last free bytes.
      throw e;
    }
  }
}
