package dev.palisade.kv.migration.bbolt;

import java.nio.ByteBuffer;

/**
 * The layout of a bbolt file: pages of one size, with little-endian numbers. Pages 0 and 1 are meta
 * pages, and the valid one with the higher transaction counts. Its root is a tree of buckets.
 *
 * <pre>
 * page header     id (8), kind (2), elements (2), further pages (4)
 * meta            magic (4), version (4), page size (4), flags (4), root bucket (16),
 *                 page of the free list (8), pages in use (8), transaction (8), checksum (8)
 * branch element  distance to its key (4), key length (4), child page (8)
 * leaf element    flags (4), distance to its key (4), key length (4), value length (4)
 * bucket          root page (8), sequence (8); after root page 0, a leaf follows inline
 * </pre>
 *
 * Keys and values follow the elements in their order, without gaps.
 */
public final class BoltLayout {
  public static final int MAGIC = 0xED0CDAED;
  public static final int VERSION = 2;

  public static final int PAGE_HEADER_BYTES = 16;
  public static final int ELEMENT_BYTES = 16;
  public static final int BUCKET_HEADER_BYTES = 16;
  public static final int META_BYTES = 64;

  // The kinds of pages.
  public static final short BRANCH = 0x01;
  public static final short LEAF = 0x02;
  public static final short META = 0x04;
  public static final short FREELIST = 0x10;

  /** The flag of a leaf element whose value is a bucket. */
  public static final int BUCKET_FLAG = 1;

  private BoltLayout() {}

  /** The FNV-1a of the meta that begins at index 0, without its last field. */
  public static long checksum(ByteBuffer meta) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < META_BYTES - Long.BYTES; i++) {
      hash = (hash ^ Byte.toUnsignedInt(meta.get(i))) * 0x100000001b3L;
    }
    return hash;
  }
}
