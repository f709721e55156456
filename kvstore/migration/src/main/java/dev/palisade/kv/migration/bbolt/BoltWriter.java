package dev.palisade.kv.migration.bbolt;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes a file of bbolt from front to back, from rows in the order of their keys. It keeps one
 * node for each level of a tree, and no values.
 *
 * <p>The first pages name the last one, so it reads the content twice: once for the sizes alone,
 * and once to write it.
 */
public final class BoltWriter {
  private static final int PAGE_BYTES = 4_096;
  private static final long FREELIST_PAGE = 2;

  /** As in bbolt, a node takes further pages until it has this many elements. */
  private static final int LEAST_ELEMENTS = 4;

  /** Bytes that are fetched only when their page is written. */
  @FunctionalInterface
  public interface Value {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Takes the rows of one bucket, by rising key. */
  public interface Rows {
    void put(byte[] key, int valueBytes, Value value) throws IOException;

    default void put(byte[] key, byte[] value) throws IOException {
      put(key, value.length, out -> out.write(value));
    }
  }

  /** Gives the same rows each time. */
  @FunctionalInterface
  public interface Bucket {
    void fill(Rows rows) throws IOException;
  }

  /**
   * @param child the page below an element of a branch
   */
  private record Element(byte[] key, int valueBytes, Value value, long child) {
    long bytes() {
      return (long) BoltLayout.ELEMENT_BYTES + key.length + valueBytes;
    }
  }

  private final SortedMap<String, Bucket> buckets;
  private final long rootPage;
  private final long pages;
  private long nextPage;

  /** Measures a file with these buckets, whose names are ASCII. */
  public BoltWriter(Map<String, Bucket> buckets) throws IOException {
    this.buckets = new TreeMap<>(buckets);
    rootPage = writeTrees(null);
    pages = nextPage;
  }

  public long bytes() {
    return pages * PAGE_BYTES;
  }

  public void writeTo(OutputStream out) throws IOException {
    out.write(metaPage(0));
    out.write(metaPage(1));
    out.write(header(PAGE_BYTES, FREELIST_PAGE, BoltLayout.FREELIST, 0, 1).array());
    if (writeTrees(out) != rootPage || nextPage != pages) {
      throw new IllegalStateException("the content has changed since it was measured");
    }
  }

  private long writeTrees(@Nullable OutputStream out) throws IOException {
    nextPage = FREELIST_PAGE + 1;
    Level names = new Level(BoltLayout.LEAF, BoltLayout.BUCKET_FLAG, out);
    for (Map.Entry<String, Bucket> each : buckets.entrySet()) {
      Level leaves = new Level(BoltLayout.LEAF, 0, out);
      each.getValue().fill(leaves);
      names.put(
          each.getKey().getBytes(StandardCharsets.US_ASCII),
          buffer(BoltLayout.BUCKET_HEADER_BYTES).putLong(leaves.finish()).array());
    }
    return names.finish();
  }

  /** Both name the same tree. bbolt keeps even transactions in the first. */
  private byte[] metaPage(int id) {
    ByteBuffer meta = buffer(BoltLayout.META_BYTES);
    meta.putInt(BoltLayout.MAGIC).putInt(BoltLayout.VERSION).putInt(PAGE_BYTES).putInt(0);
    meta.putLong(rootPage).putLong(0).putLong(FREELIST_PAGE).putLong(pages).putLong(2L - id);
    meta.putLong(BoltLayout.checksum(meta.duplicate().clear()));
    return header(PAGE_BYTES, id, BoltLayout.META, 0, 1).put(meta.array()).array();
  }

  private static ByteBuffer header(int capacity, long id, int kind, int elements, long pages) {
    return buffer(capacity)
        .putLong(id)
        .putShort((short) kind)
        .putShort((short) elements)
        .putInt((int) pages - 1);
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static long pagesOf(long bytes) {
    return Math.ceilDiv(bytes, PAGE_BYTES);
  }

  /** The rightmost node at one height of a tree. */
  private final class Level implements Rows {
    private final int kind;
    private final int elementFlags;
    private final @Nullable OutputStream out;
    private final List<Element> node = new ArrayList<>();
    private long bytes = BoltLayout.PAGE_HEADER_BYTES;
    private @Nullable Level above;

    Level(int kind, int elementFlags, @Nullable OutputStream out) {
      this.kind = kind;
      this.elementFlags = elementFlags;
      this.out = out;
    }

    @Override
    public void put(byte[] key, int valueBytes, Value value) throws IOException {
      if (!node.isEmpty() && Arrays.compareUnsigned(node.getLast().key(), key) >= 0) {
        throw new IllegalArgumentException("the keys of a bucket must rise");
      }
      add(new Element(key, valueBytes, value, 0));
    }

    private void add(Element next) throws IOException {
      if (node.size() >= LEAST_ELEMENTS && pagesOf(bytes + next.bytes()) > pagesOf(bytes)) {
        if (kind == BoltLayout.LEAF) {
          passUp();
        } else {
          // bbolt panics when it deletes below a branch with one child, so the next one gets two.
          Element last = node.removeLast();
          bytes -= last.bytes();
          passUp();
          add(last);
        }
      }
      node.add(next);
      bytes += next.bytes();
    }

    /** Returns the root page of the tree. */
    long finish() throws IOException {
      return above == null ? endNode() : passUp().finish();
    }

    private Level passUp() throws IOException {
      Level parent = above == null ? new Level(BoltLayout.BRANCH, 0, out) : above;
      above = parent;
      byte[] firstKey = node.getFirst().key();
      parent.add(new Element(firstKey, 0, _ -> {}, endNode()));
      return parent;
    }

    private long endNode() throws IOException {
      long id = nextPage;
      if (out != null) {
        out.write(head(id));
        for (Element each : node) {
          out.write(each.key());
          each.value().writeTo(out);
        }
        out.write(new byte[Math.floorMod(-bytes, PAGE_BYTES)]);
      }
      nextPage += pagesOf(bytes);
      node.clear();
      bytes = BoltLayout.PAGE_HEADER_BYTES;
      return id;
    }

    private byte[] head(long id) {
      int keyAt = BoltLayout.PAGE_HEADER_BYTES + node.size() * BoltLayout.ELEMENT_BYTES;
      ByteBuffer head = header(keyAt, id, kind, node.size(), pagesOf(bytes));
      for (Element each : node) {
        int distance = keyAt - head.position();
        if (kind == BoltLayout.LEAF) {
          head.putInt(elementFlags)
              .putInt(distance)
              .putInt(each.key().length)
              .putInt(each.valueBytes());
        } else {
          head.putInt(distance).putInt(each.key().length).putLong(each.child());
        }
        keyAt += each.key().length + each.valueBytes();
      }
      return head.array();
    }
  }
}
