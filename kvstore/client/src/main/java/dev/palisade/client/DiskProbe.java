package dev.palisade.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Healthy as long as a small write to a folder reaches the disk within a limit. It writes and syncs
 * on a thread of its own, so a disk that hangs blocks nothing else.
 */
public final class DiskProbe implements LeaseProbe, AutoCloseable {
  private final Path file;
  private final long limitNanos;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** When the last write that reached the disk began. */
  private volatile long lastGoodNanos = System.nanoTime();

  /**
   * Starts to write.
   *
   * @param folder on the disk that the holder needs; a file named {@code .palisade-probe-…} is kept
   *     in it until the probe is closed
   * @param limit the longest time without a successful write; a third of it passes between writes
   */
  public DiskProbe(Path folder, Duration limit) {
    file = folder.resolve(".palisade-probe-" + ProcessHandle.current().pid() + "-" + id());
    limitNanos = TimeUnit.NANOSECONDS.convert(limit);
    Thread writer = new Thread(this::writeUntilClosed, "palisade-disk-probe");
    writer.setDaemon(true);
    writer.start();
  }

  private String id() {
    return Integer.toHexString(System.identityHashCode(this));
  }

  private void writeUntilClosed() {
    try {
      do {
        long began = System.nanoTime();
        if (write()) {
          lastGoodNanos = began;
        }
      } while (!closed.await(limitNanos / 3, TimeUnit.NANOSECONDS));
      Files.deleteIfExists(file);
    } catch (InterruptedException | IOException end) {
      // Nobody interrupts this thread. A file that cannot be deleted leaves a few bytes behind.
      Thread.currentThread().interrupt();
    }
  }

  private boolean write() {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {'p'}), 0);
      channel.force(true);
      return true;
    } catch (IOException failed) {
      return false; // The limit decides how long that may last.
    }
  }

  @Override
  public boolean isHealthy() {
    return System.nanoTime() - lastGoodNanos <= limitNanos;
  }

  /** Stops writing and deletes the file, without waiting for the disk. */
  @Override
  public void close() {
    closed.countDown();
  }
}
