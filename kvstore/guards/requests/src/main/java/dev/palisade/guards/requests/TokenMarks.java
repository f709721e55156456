package dev.palisade.guards.requests;

import dev.palisade.client.FenceToken;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The highest token that a service has seen of each fence, in a file: a service that restarts still
 * refuses what it refused before.
 *
 * <p>The file has a line for each rise, {@code TOKEN FENCE}, and is rewritten when it is opened. A
 * rise is on the disk before {@link #admit} returns. A last line without its end was never
 * acknowledged, and is dropped. If a rise cannot be stored, for example on a full disk, its request
 * fails, and later ones are admitted as soon as there is room. Safe for many threads.
 *
 * <p>Only one instance can have a file open, in this process or in another. Its locks are on two
 * empty files beside that file, whose names end in {@code .lock}.
 */
public final class TokenMarks implements AutoCloseable {
  /** A write that {@link #run} protects. */
  public interface Write {
    /** Writes. */
    void run() throws IOException;
  }

  /** Opens the file for reading and writing, and creates it if needed. */
  interface Opener {
    RandomAccessFile open(Path path) throws IOException;
  }

  private final Map<String, Long> marks = new HashMap<>();

  /** Held while a token of the fence is admitted, and while a write runs with it. */
  private final Map<String, Object> turns = new ConcurrentHashMap<>();

  /** Not a channel: the interrupt of one request would close it for all. */
  private final RandomAccessFile file;

  /** How many bytes of the file are synced. Others are left from an append that failed. */
  private long syncedBytes;

  private final MarksLock lock;
  private int runningWrites;
  private boolean isClosed;

  /**
   * Opens a file, or creates it.
   *
   * @throws IOException also if another instance has the file open; then nothing has changed
   */
  public TokenMarks(Path path) throws IOException {
    this(path, next -> new RandomAccessFile(next.toFile(), "rw"));
  }

  TokenMarks(Path path, Opener opener) throws IOException {
    if (!Files.exists(path)) {
      Files.write(path, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
    // The rewrite would replace a symbolic link, and leave its target with old marks.
    Path target = path.toRealPath();
    Path next = target.resolveSibling(target.getFileName() + ".new");
    lock = new MarksLock(target);
    try {
      read(Files.readString(target));
      file = opener.open(next);
    } catch (IOException | RuntimeException failure) {
      lock.close();
      throw failure;
    }
    try {
      StringBuilder all = new StringBuilder();
      marks.forEach((fence, token) -> all.append(line(fence, token)));
      append(all.toString());
      Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
      syncFolderOf(target);
    } catch (IOException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  /** Otherwise a power failure may bring back the old file, which lacks later tokens. */
  private static void syncFolderOf(Path path) throws IOException {
    Path folder = Objects.requireNonNull(path.toAbsolutePath().getParent());
    try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
      names.force(true);
    }
  }

  private void read(String text) throws IOException {
    int from = 0;
    for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', from)) {
      String line = text.substring(from, end);
      int space = line.indexOf(' ');
      if (!line.matches("[0-9]{1,18} .+")) {
        throw new IOException("damaged line in the file of token marks: '" + line + "'");
      }
      marks.merge(
          unescaped(line.substring(space + 1)),
          Long.parseLong(line.substring(0, space)),
          Math::max);
      from = end + 1;
    }
  }

  private static String line(String fence, long token) {
    return token + " " + fence.replace("\\", "\\\\").replace("\n", "\\n") + "\n";
  }

  private static String unescaped(String text) {
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\\' && i + 1 < text.length()) {
        name.append(text.charAt(++i) == 'n' ? '\n' : '\\');
      } else {
        name.append(c);
      }
    }
    return name.toString();
  }

  /**
   * Whether a request with this token may be served: no request with a higher one came before.
   *
   * @throws IOException if a rise cannot be stored, or this is closed; the request must not be
   *     served
   */
  public boolean admit(FenceToken token) throws IOException {
    synchronized (turnOf(token.fence())) {
      return raise(token);
    }
  }

  /**
   * Runs a write unless a higher token was admitted. No other token of this fence is admitted while
   * it runs. So the writes of all holders happen in the order of their tokens, however late a
   * request arrives. Keep the write short, and read the request before.
   *
   * @return false if the token is stale; then nothing ran
   * @throws IOException from the write, or if a rise cannot be stored, or this is closed
   */
  public boolean run(FenceToken token, Write write) throws IOException {
    synchronized (turnOf(token.fence())) {
      if (!beginWrite(token)) {
        return false;
      }
      try {
        write.run();
      } finally {
        endWrite();
      }
      return true;
    }
  }

  private synchronized boolean beginWrite(FenceToken token) throws IOException {
    boolean isAdmitted = raise(token);
    if (isAdmitted) {
      runningWrites++;
    }
    return isAdmitted;
  }

  private synchronized void endWrite() throws IOException {
    runningWrites--;
    if (isClosed) {
      close();
    }
  }

  private Object turnOf(String fence) {
    return turns.computeIfAbsent(fence, name -> new Object());
  }

  private synchronized boolean raise(FenceToken token) throws IOException {
    if (isClosed) {
      throw new IOException("the token marks are closed, so they may lack a higher token");
    }
    long mark = mark(token.fence());
    if (token.token() < mark) {
      return false;
    }
    if (token.token() > mark) {
      append(line(token.fence(), token.token()));
      marks.put(token.fence(), token.token());
    }
    return true;
  }

  /** The highest token that was admitted; 0 if none was. */
  public synchronized long mark(String fence) {
    return marks.getOrDefault(fence, 0L);
  }

  private void append(String lines) throws IOException {
    byte[] bytes = lines.getBytes(StandardCharsets.UTF_8);
    file.setLength(syncedBytes);
    file.seek(syncedBytes);
    file.write(bytes);
    file.getFD().sync();
    syncedBytes += bytes.length;
  }

  /** Admits no further token. Another instance can open the file once all writes have ended. */
  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    if (runningWrites == 0) {
      try (lock) {
        file.close();
      }
    }
  }
}
