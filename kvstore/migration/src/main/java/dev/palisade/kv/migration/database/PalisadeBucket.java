package dev.palisade.kv.migration.database;

import dev.palisade.kv.migration.bbolt.BoltFile;
import dev.palisade.kv.migration.bbolt.BoltWriter;
import dev.palisade.kv.state.CarriedRows;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.TablePages;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bucket in which a file of etcd keeps the {@link CarriedRows}. etcd copies it along and never
 * reads it. Data that has it begins a new epoch here: the cluster that wrote it may have granted
 * further tokens, and so may an earlier restore of the same file. docs/internals/formats.md has the
 * layout.
 */
public final class PalisadeBucket {
  /** The last row: feature level, timestamp, whether final, checksum. On disk: never change. */
  private static final byte[] END_KEY = {(byte) 0xFF};

  private static final int AT_HLC = 1;
  private static final int AT_FINAL = 9;
  private static final int FIELDS_BYTES = 10;

  private final BoltFile file;
  private final boolean hasEtcdRun;
  private boolean hasLastingRows;
  private long lastJump;
  private byte[] end = {};

  private PalisadeBucket(BoltFile file) throws IOException {
    this.file = file;
    // Only a running etcd writes these; its restore does not.
    hasEtcdRun =
        file.get(EtcdSchema.CLUSTER, EtcdSchema.CLUSTER_VERSION) != null
            || !Arrays.equals(
                file.get(EtcdSchema.AUTH, EtcdSchema.AUTH_REVISION),
                EtcdExport.number(EtcdExport.AUTH_REVISION));
  }

  /**
   * The bucket of this file, which must stay open. Null for etcd's own data: Palisade did not write
   * it, or etcd has gone on from the final state of a cluster that had no fence, protected prefix
   * or quota.
   *
   * @throws IOException if the bucket is damaged, or of a newer version
   */
  public static @Nullable PalisadeBucket in(BoltFile file) throws IOException {
    if (!file.has(EtcdSchema.PALISADE)) {
      return null;
    }
    PalisadeBucket bucket = new PalisadeBucket(file);
    bucket.check();
    return bucket.hasEtcdRun && bucket.end[AT_FINAL] == 1 && !bucket.hasLastingRows ? null : bucket;
  }

  /** Whether its roles and credentials count, instead of the users in etcd's buckets. */
  public boolean hasUsers() {
    return !hasEtcdRun;
  }

  /** The revision of the last restore or gap that comes back with its rows; 0 for none. */
  long lastJump() {
    return hasEtcdRun ? 0 : lastJump;
  }

  /** What its restore means, for the operator. */
  public String notice() {
    return (hasEtcdRun
            ? "this data came to etcd from Palisade: its fences, protected prefixes and quotas of that time apply again"
            : "Palisade wrote this data: it keeps its fences, protected prefixes, quotas and roles")
        + "; a restore ends all tokens, and the revision jumps";
  }

  /** Adds its rows to a state that has all of etcd's writes. The caller flushes the store. */
  public void restoreInto(Store store) throws IOException {
    CarriedRows carried = new CarriedRows(store);
    try {
      file.forEach(
          EtcdSchema.PALISADE,
          (key, value) -> {
            if (hasEtcdRun ? isLasting(key) : !Arrays.equals(key, END_KEY)) {
              carried.add(key, value);
            }
          });
    } catch (StateDamagedException e) {
      throw new IOException("the bucket 'palisade' does not fit the others: " + e.getMessage(), e);
    }
    carried.finish(BigEndian.getLong(end, AT_HLC));
  }

  static void write(Store state, boolean isFinal, BoltWriter.Rows rows) throws IOException {
    CRC32C sum = new CRC32C();
    for (byte[] key : CarriedRows.META_KEYS) {
      if (state.get(key) instanceof byte[] value) {
        add(sum, key, value);
        rows.put(key, value);
      }
    }
    for (byte table : CarriedRows.TABLES) {
      TablePages pages = new TablePages(state, table);
      for (TablePages.Row row = pages.next(); row != null; row = pages.next()) {
        add(sum, row.key(), row.value());
        rows.put(row.key(), row.value());
      }
    }
    MembershipRow membership = new MembershipRow(new StateHash(0, 0));
    membership.load(state);
    ByteBuffer fields =
        ByteBuffer.allocate(FIELDS_BYTES)
            .put((byte) membership.rules().level())
            .putLong(StateSummary.of(state).lastHlc())
            .put((byte) (isFinal ? 1 : 0));
    rows.put(END_KEY, sealed(fields.array(), sum));
  }

  /** etcd's restore removes the SHA-256 of the file, and bbolt has no checksums of its own. */
  private void check() throws IOException {
    CRC32C sum = new CRC32C();
    file.forEach(
        EtcdSchema.PALISADE,
        (key, value) -> {
          if (Arrays.equals(key, END_KEY)) {
            end = value;
          } else {
            add(sum, key, value);
            hasLastingRows |= isLasting(key);
            if (key.length == 1 + Long.BYTES && key[0] == Layout.EPOCHS) {
              lastJump = Math.max(lastJump, BigEndian.getLong(key, 1));
            }
          }
        });
    if (!Arrays.equals(end, sealed(Arrays.copyOf(end, FIELDS_BYTES), sum))) {
      throw new IOException(
          "the bucket 'palisade' is damaged: its checksum does not match; use another snapshot");
    }
    if (FeatureLevel.isTooNew(end[0])) {
      throw new IOException(
          "the data has feature level %d, and this program supports %d; use a newer version"
              .formatted(end[0], FeatureLevel.newest()));
    }
  }

  private static boolean isLasting(byte[] key) {
    return key.length > 0 && CarriedRows.LASTING_TABLES.contains(key[0]);
  }

  private static byte[] sealed(byte[] fields, CRC32C sum) {
    add(sum, END_KEY, fields);
    return ByteBuffer.allocate(fields.length + Integer.BYTES)
        .put(fields)
        .putInt((int) sum.getValue())
        .array();
  }

  private static void add(CRC32C sum, byte[] key, byte[] value) {
    sum.update(
        ByteBuffer.allocate(2 * Integer.BYTES).putInt(key.length).putInt(value.length).array());
    sum.update(key);
    sum.update(value);
  }
}
