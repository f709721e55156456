package dev.palisade.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** A folder in memory, where everything is durable at once. Not thread-safe. */
final class MemoryDisk implements Disk {
  private final TreeMap<String, Content> files = new TreeMap<>();

  /** Adds a file, or replaces it. */
  void put(String name, byte[] bytes) {
    files.put(name, new Content(bytes));
  }

  /** A copy of a file's bytes. */
  byte[] bytes(String name) throws IOException {
    return file(name).bytes.clone();
  }

  @Override
  public List<String> list() {
    return List.copyOf(files.keySet());
  }

  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    if (files.containsKey(name)) {
      throw new FileAlreadyExistsException(name);
    }
    put(name, new byte[Math.toIntExact(bytes)]);
    return file(name);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return file(name);
  }

  private Content file(String name) throws IOException {
    Content file = files.get(name);
    if (file == null) {
      throw new NoSuchFileException(name);
    }
    return file;
  }

  @Override
  public void delete(String name) {
    files.remove(name);
  }

  @Override
  public void syncDirectory() {}

  private static final class Content implements DiskFile {
    private byte[] bytes;

    Content(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public long size() {
      return bytes.length;
    }

    @Override
    public int read(ByteBuffer target, long position) {
      int count = (int) Math.max(0, Math.min(target.remaining(), bytes.length - position));
      if (count > 0) {
        target.put(bytes, (int) position, count);
      }
      return count;
    }

    @Override
    public void write(ByteBuffer source, long position) {
      int end = Math.toIntExact(position + source.remaining());
      if (end > bytes.length) {
        bytes = Arrays.copyOf(bytes, end);
      }
      source.get(bytes, (int) position, source.remaining());
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}
  }
}
