package dev.palisade.kv.migration.bbolt;

import static dev.palisade.kv.migration.bbolt.BoltLayout.BUCKET_HEADER_BYTES;
import static dev.palisade.kv.migration.bbolt.BoltLayout.ELEMENT_BYTES;
import static dev.palisade.kv.migration.bbolt.BoltLayout.PAGE_HEADER_BYTES;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the buckets of a file with the {@link BoltLayout}, and trusts none of its bytes. A walk
 * holds one row, one node for each level of the tree, and a bit for each page. The message of an
 * exception continues a sentence that has named the file. Not thread-safe.
 */
public final class BoltFile implements AutoCloseable {
  private static final int MOST_KEY_BYTES = 32 << 10;
  private static final int MOST_VALUE_BYTES = 32 << 20;

  /** Every branch has at least two children. */
  private static final int MOST_LEVELS = 32;

  private final FileChannel file;
  private final BoltMeta meta;

  /** Takes rows, and may keep their arrays. */
  @FunctionalInterface
  public interface Rows {
    void accept(byte[] key, byte[] value) throws IOException;
  }

  private BoltFile(FileChannel file, BoltMeta meta) {
    this.file = file;
    this.meta = meta;
  }

  public static BoltFile open(Path path) throws IOException {
    FileChannel file = FileChannel.open(path);
    try {
      return new BoltFile(file, BoltMeta.newestOf(file));
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Whether this is such a file, even a damaged one. */
  public static boolean isOne(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      return BoltMeta.isIn(file);
    }
  }

  /** If so, the last transaction may be missing. */
  public boolean hasDamagedMetaPage() {
    return meta.isAlone();
  }

  /** Whether a program has written to the file since it was opened. */
  public boolean hasChanged() throws IOException {
    return !meta.equals(BoltMeta.newestOf(file));
  }

  public boolean has(String bucket) throws IOException {
    return find(bucket) != null;
  }

  /** Searches all rows of a small bucket; null if the bucket or the key does not exist. */
  public byte @Nullable [] get(String bucket, String key) throws IOException {
    Match match = new Match(key);
    forEach(bucket, match);
    return match.value;
  }

  /** Passes on the rows of a bucket in ascending order; none if it does not exist. */
  public void forEach(String bucket, Rows rows) throws IOException {
    byte[] found = find(bucket);
    if (found == null) {
      return;
    }
    ByteBuffer header = ByteBuffer.wrap(found).order(ByteOrder.LITTLE_ENDIAN);
    Walk walk = new Walk("bucket '" + bucket + "'", 0, rows);
    if (found.length == BUCKET_HEADER_BYTES) {
      walk.page(header.getLong(0), 1);
    } else if (found.length >= BUCKET_HEADER_BYTES + PAGE_HEADER_BYTES && header.getLong(0) == 0) {
      ByteBuffer inline =
          header.position(BUCKET_HEADER_BYTES).slice().order(ByteOrder.LITTLE_ENDIAN);
      walk.node(new Node(0, inline, inline.limit()), 1);
    } else {
      throw walk.damaged(0, "has an invalid header");
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private byte @Nullable [] find(String bucket) throws IOException {
    Match match = new Match(bucket);
    new Walk("the list of buckets", BoltLayout.BUCKET_FLAG, match).page(meta.rootPage(), 1);
    return match.value;
  }

  static ByteBuffer read(FileChannel file, long position, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, position + bytes.position()) < 0) {
        throw new EOFException("it was cut off while it was read");
      }
    }
    return bytes.flip();
  }

  /**
   * A page with its further pages.
   *
   * @param id 0 for the leaf of an inline bucket
   * @param head the first of its bytes
   */
  private record Node(long id, ByteBuffer head, long bytes) {}

  private static final class Match implements Rows {
    private final byte[] wanted;
    private byte @Nullable [] value;

    Match(String key) {
      wanted = key.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void accept(byte[] key, byte[] itsValue) {
      value = Arrays.equals(key, wanted) ? itsValue : value;
    }
  }

  /** One pass through a tree. It reads no byte for two rows, so the file's size bounds its work. */
  private final class Walk {
    private final String tree;
    private final int flags;
    private final Rows rows;
    private final BitSet visited = new BitSet();
    private byte[] lastKey = {};

    Walk(String tree, int flags, Rows rows) {
      this.tree = tree;
      this.flags = flags;
      this.rows = rows;
    }

    void page(long id, int level) throws IOException {
      if (id < 2 || id >= meta.pages()) {
        throw damaged(0, "refers to page %d of %d".formatted(id, meta.pages()));
      }
      ByteBuffer head = read(file, id * meta.pageBytes(), meta.pageBytes());
      long end = id + 1 + Integer.toUnsignedLong(head.getInt(12));
      if (head.getLong(0) != id || end > meta.pages()) {
        throw damaged(id, "has an invalid header");
      }
      if (!visited.get((int) id, (int) end).isEmpty()) {
        throw damaged(id, "is used twice, or is part of a cycle");
      }
      if (level > MOST_LEVELS) {
        throw damaged(id, "is more than " + MOST_LEVELS + " levels deep");
      }
      visited.set((int) id, (int) end);
      node(new Node(id, head, (end - id) * meta.pageBytes()), level);
    }

    void node(Node node, int level) throws IOException {
      short kind = node.head.getShort(8);
      int count = Short.toUnsignedInt(node.head.getShort(10));
      boolean isLeaf = kind == BoltLayout.LEAF;
      if (!isLeaf && kind != BoltLayout.BRANCH) {
        throw damaged(node.id, "is neither a branch nor a leaf");
      }
      if (count == 0 && (!isLeaf || level > 1)) {
        throw damaged(node.id, "is empty");
      }
      ByteBuffer elements =
          ByteBuffer.wrap(part(node, PAGE_HEADER_BYTES, (long) count * ELEMENT_BYTES))
              .order(ByteOrder.LITTLE_ENDIAN);
      long next = (long) PAGE_HEADER_BYTES + elements.limit();
      while (elements.hasRemaining()) {
        long distance = next - PAGE_HEADER_BYTES - elements.position();
        if ((isLeaf && elements.getInt() != flags) || elements.getInt() != distance) {
          throw damaged(node.id, "has an invalid element");
        }
        int keyBytes = elements.getInt();
        if (keyBytes < 1 || keyBytes > MOST_KEY_BYTES) {
          throw damaged(node.id, "has a key of %,d bytes".formatted(keyBytes));
        }
        byte[] key = part(node, next, keyBytes);
        if (Arrays.compareUnsigned(lastKey, key) >= 0) {
          throw damaged(node.id, "has keys out of order");
        }
        next += keyBytes;
        if (isLeaf) {
          byte[] value = part(node, next, Integer.toUnsignedLong(elements.getInt()));
          next += value.length;
          lastKey = key;
          rows.accept(key, value);
        } else {
          page(elements.getLong(), level + 1);
        }
      }
    }

    private byte[] part(Node node, long from, long length) throws IOException {
      if (from + length > node.bytes) {
        throw damaged(node.id, "has an element beyond its end");
      }
      if (length > MOST_VALUE_BYTES) {
        throw new IOException(
            "%s has a row of %,d bytes, and this program reads up to %,d; delete its key in etcd, and compact etcd"
                .formatted(tree, length, MOST_VALUE_BYTES));
      }
      if (from + length > node.head.limit()) {
        return read(file, node.id * meta.pageBytes() + from, (int) length).array();
      }
      byte[] part = new byte[(int) length];
      node.head.get((int) from, part);
      return part;
    }

    IOException damaged(long page, String how) {
      return new IOException(
          "it is damaged: %s%s %s; use another copy"
              .formatted(page == 0 ? "" : "page " + page + " of ", tree, how));
    }
  }
}
