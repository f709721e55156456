package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.keys.Version.Digest;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.Store;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One row of the changes: what a batch did, revision by revision. Since replicas form different
 * batches, their rows differ, but all rows together have the same content. Not thread-safe.
 *
 * <p>It has the timestamp of each of its revisions. For each new version, it names the live version
 * that it supersedes, with the digest of that version in the state hash. So a sweep can drop a
 * version without reading it.
 */
public final class ChangeRow {
  // The codes of changes; 0 ends a revision. On disk: never renumber.
  private static final int CHANGE = 0x80;
  private static final int TOMBSTONE = 1;
  private static final int SUPERSEDES = 2;

  /** Stands for all changes of a revision, which are in {@link ChangeParts}. */
  private static final int IN_PARTS = 0x40;

  private final Store store;
  private final long first;
  private final byte[] row;
  private final int count;
  private final PayloadReader body;

  /** The number of revisions that {@link #nextChanges} has returned. */
  private int read;

  /**
   * A version that a revision made.
   *
   * @param key of the user
   * @param isTombstone whether it deleted the key
   * @param digest of its row in the state hash, for a tombstone only
   * @param superseded the live version before it; null if there was none
   */
  public record Change(
      byte[] key, boolean isTombstone, Digest digest, @Nullable Superseded superseded) {}

  /** A version that is no longer the newest. */
  public record Superseded(long revision, int sub, Digest digest) {}

  private ChangeRow(Store store, long first, byte[] row) {
    this.store = store;
    this.first = first;
    this.row = row;
    if (row.length < Integer.BYTES) {
      throw damaged(String.format(Locale.ROOT, "it has %d bytes", row.length));
    }
    count = BigEndian.getInt(row, 0);
    long bodyFrom = Integer.BYTES + (long) count * Long.BYTES;
    if (count < 1 || bodyFrom > row.length) {
      throw damaged(
          String.format(Locale.ROOT, "%d revisions do not fit into %d bytes", count, row.length));
    }
    int from = (int) bodyFrom;
    body = new PayloadReader(ByteBuffer.wrap(row, from, row.length - from));
  }

  /**
   * Reads the row from a pair of the store.
   *
   * @throws StateDamagedException if it is malformed
   */
  public static ChangeRow of(Store store, Store.Cursor at) {
    return new ChangeRow(store, BigEndian.getLong(at.key(), 1), at.value());
  }

  /**
   * The row with a revision.
   *
   * @throws StateDamagedException if there is none
   */
  public static ChangeRow at(Store store, long revision) {
    try (Store.Cursor rows = cursorUpTo(store, revision)) {
      ChangeRow row = rows.valid() ? of(store, rows) : null;
      if (row == null || row.lastRevision() < revision) {
        throw missing(revision);
      }
      return row;
    }
  }

  /** The row of an existing revision is missing. */
  public static StateDamagedException missing(long revision) {
    return RowDamage.missing("the changes of revision " + revision, "later ones exist");
  }

  private static Store.Cursor cursorUpTo(Store store, long revision) {
    byte[] from = {Layout.CHANGES};
    byte[] toExclusive = Layout.key(Layout.CHANGES, revision + 1);
    return store.scan(from, toExclusive, Store.Direction.DESCENDING);
  }

  /** The lowest key of the rows with this revision and later ones. */
  public static byte[] keyFrom(Store store, long revision) {
    try (Store.Cursor rows = cursorUpTo(store, revision)) {
      return rows.valid() ? rows.key() : Layout.key(Layout.CHANGES, revision);
    }
  }

  /** The element in the state hash for a revision without changes. */
  public static byte[] timeline(long hlc) {
    byte[] value = new byte[Long.BYTES];
    BigEndian.putLong(value, 0, hlc);
    return value;
  }

  public long firstRevision() {
    return first;
  }

  public long lastRevision() {
    return first + count - 1;
  }

  /** The timestamp of one of its revisions. */
  public long hlcOf(long revision) {
    long at = revision - first;
    return BigEndian.getLong(row, Integer.BYTES + (int) at * Long.BYTES);
  }

  /**
   * The changes of the next revision, starting with the first revision; ordered by sub-number. The
   * list may have millions of them, which it reads from the store on demand: do not copy it.
   *
   * @throws StateDamagedException if they are unreadable
   */
  public List<Change> nextChanges() {
    try {
      List<Change> changes = new ArrayList<>();
      for (int flags = body.number8(); flags != 0; flags = body.number8()) {
        if (flags == IN_PARTS && changes.isEmpty()) {
          changes = ChangeParts.read(store, first + read, body);
          break;
        }
        changes.add(readChange(body, flags));
      }
      read++;
      if (read == count) {
        body.requireEnd();
      }
      return changes;
    } catch (MalformedPayloadException malformed) {
      throw damaged(String.valueOf(malformed.getMessage()));
    }
  }

  static Change readChange(PayloadReader body, int flags) {
    if ((flags & ~(TOMBSTONE | SUPERSEDES)) != CHANGE) {
      throw body.malformed("a change of kind " + flags);
    }
    byte[] key = body.bytes();
    boolean isTombstone = (flags & TOMBSTONE) != 0;
    Digest digest = isTombstone ? readDigest(body) : Digest.NONE;
    Superseded superseded =
        (flags & SUPERSEDES) == 0
            ? null
            : new Superseded(body.varint(), body.smallNumber(), readDigest(body));
    return new Change(key, isTombstone, digest, superseded);
  }

  private static Digest readDigest(PayloadReader body) {
    return new Digest(body.number64(), body.number64());
  }

  private StateDamagedException damaged(String how) {
    return new StateDamagedException(
        String.format(
            Locale.ROOT,
            "a row of the state is malformed: the changes from revision %d on: %s",
            first,
            how),
        null);
  }

  /** Adds a version and the live one that it supersedes, each with its digest. */
  static void writeChange(PayloadWriter body, Version version, @Nullable Version superseded) {
    int flags = CHANGE;
    flags |= version.isTombstone() ? TOMBSTONE : 0;
    flags |= superseded == null ? 0 : SUPERSEDES;
    body.number8(flags);
    body.bytes(version.key());
    if (version.isTombstone()) {
      writeDigest(body, version.digest());
    }
    if (superseded != null) {
      body.varint(superseded.modRevision());
      body.varint(superseded.sub());
      writeDigest(body, superseded.digest());
    }
  }

  private static void writeDigest(PayloadWriter body, Digest digest) {
    body.number64(digest.first());
    body.number64(digest.second());
  }

  /** Builds a row. */
  static final class Writer {
    private static final int FIRST_BYTES = 4 << 10;

    private final long first;
    private final PayloadWriter body = new PayloadWriter(FIRST_BYTES);
    private long[] hlcs = new long[16];
    private int count;

    Writer(long firstRevision) {
      first = firstRevision;
    }

    long first() {
      return first;
    }

    /** The next revision for {@link #begin}. */
    long next() {
      return first + count;
    }

    /** Begins the next revision; its changes follow. */
    void begin(long hlc) {
      if (count > 0) {
        body.number8(0);
      }
      if (count == hlcs.length) {
        hlcs = Arrays.copyOf(hlcs, 2 * count);
      }
      hlcs[count++] = hlc;
    }

    void change(Version version, @Nullable Version superseded) {
      writeChange(body, version, superseded);
    }

    /** The changes of the current revision are in these parts, which are complete. */
    void inParts(ChangeParts.Writer parts) {
      body.number8(IN_PARTS);
      parts.finish(body);
    }

    void put(Batch batch) {
      body.number8(0);
      byte[] gathered = body.toBytes();
      int head = Integer.BYTES + count * Long.BYTES;
      byte[] row = new byte[head + body.length()];
      BigEndian.putInt(row, 0, count);
      for (int i = 0; i < count; i++) {
        BigEndian.putLong(row, Integer.BYTES + i * Long.BYTES, hlcs[i]);
      }
      System.arraycopy(gathered, 0, row, head, body.length());
      batch.put(Layout.key(Layout.CHANGES, first), row);
    }
  }
}
