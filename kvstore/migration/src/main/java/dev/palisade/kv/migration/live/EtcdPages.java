package dev.palisade.kv.migration.live;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;

/**
 * Chooses the ranges that read all keys of an etcd, each once, without straining it. Not
 * thread-safe.
 *
 * <p>etcd limits a page by keys and not by bytes, and it loads the values even for a list of keys.
 * Any next value may be large, so every page is short. But for each page etcd also counts the rest
 * of the range. So a range ends with a prefix, which grows by a byte while many keys have it, and
 * shrinks when they are read.
 */
final class EtcdPages {
  static final int MOST_KEYS = 64;

  /** The first key; as the end of a range, no end. */
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private static final int WANTED_BYTES = 4 << 20;
  private static final int MOST_COUNTED_KEYS = 4_096;

  private final long revision;
  private ByteString from = ZERO;
  private ByteString prefix = ByteString.EMPTY;
  private int limit = 1;

  EtcdPages(long revision) {
    this.revision = revision;
  }

  RangeRequest request() {
    return RangeRequest.newBuilder()
        .setKey(from)
        .setRangeEnd(end())
        .setRevision(revision)
        .setLimit(limit)
        .build();
  }

  /** Moves past the answer to {@link #request}; false if it was the last one. */
  boolean advance(RangeResponse page) {
    page.getKvsList().stream()
        .mapToInt(KeyValue::getSerializedSize)
        .max()
        .ifPresent(
            largest ->
                limit = Math.clamp(WANTED_BYTES / largest, 1, Math.min(MOST_KEYS, 2 * limit)));
    if (page.getMore() && page.getKvsCount() > 0) {
      ByteString last = page.getKvsList().getLast().getKey();
      from = last.concat(ZERO);
      if (page.getCount() > MOST_COUNTED_KEYS && last.size() > prefix.size()) {
        prefix = last.substring(0, prefix.size() + 1);
      }
      return true;
    }
    from = end();
    if (from.equals(ZERO)) {
      return false;
    }
    prefix = from.substring(0, from.size() - 1);
    return true;
  }

  /** Shortens a page that was too large; false if it has only one key. */
  boolean shorten() {
    boolean canShorten = limit > 1;
    limit = 1;
    return canShorten;
  }

  private ByteString end() {
    for (int last = prefix.size() - 1; last >= 0; last--) {
      if (prefix.byteAt(last) != (byte) 0xff) {
        byte[] end = prefix.substring(0, last + 1).toByteArray();
        end[last]++;
        return ByteString.copyFrom(end);
      }
    }
    return ZERO;
  }
}
