package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.Scratch;
import dev.palisade.kv.state.store.ScratchFullException;
import dev.palisade.kv.state.store.StoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The files in which reads sort, within one budget of disk. A file has no name while it is used, so
 * its space is free once it is closed, also by a crash. Thread-safe.
 */
final class ScratchFiles {
  static final long MOST_BYTES = 2L << 30;

  private final Path folder;
  private final long mostBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  ScratchFiles(Path folder, long mostBytes) {
    this.folder = folder;
    this.mostBytes = mostBytes;
  }

  Scratch open() {
    try {
      Path path = Files.createTempFile(folder, "sort-", ".tmp");
      try {
        return new InFile(new RandomAccessFile(path.toFile(), "rw"));
      } finally {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw failed("create", e);
    }
  }

  private StoreException failed(String doing, IOException cause) {
    return new StoreException(
        "cannot %s a temporary file in %s: %s".formatted(doing, folder, cause.getMessage()), cause);
  }

  private final class InFile implements Scratch {
    private final RandomAccessFile file;
    private long length;

    InFile(RandomAccessFile file) {
      this.file = file;
    }

    @Override
    public long append(byte[] block) {
      long position = length;
      length += block.length;
      long most = Math.min(mostBytes, folder.toFile().getUsableSpace() / 2);
      if (usedBytes.addAndGet(block.length) > most) {
        throw new ScratchFullException(
            "the %,d bytes of disk for sorted answers are used up; try again, or read in the order of keys"
                .formatted(most));
      }
      try {
        file.seek(position);
        file.write(block);
        return position;
      } catch (IOException e) {
        throw failed("write", e);
      }
    }

    @Override
    public byte[] read(long position, int bytes) {
      byte[] part = new byte[bytes];
      try {
        file.seek(position);
        file.readFully(part);
        return part;
      } catch (IOException e) {
        throw failed("read", e);
      }
    }

    @Override
    public void close() {
      usedBytes.addAndGet(-length);
      length = 0;
      try {
        file.close();
      } catch (IOException unneeded) {
        // Nobody reads its content any more.
      }
    }
  }
}
