package dev.palisade.kv.migration.database;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.etcd.auth.EtcdUsers;
import dev.palisade.kv.migration.bbolt.BoltWriter;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.auth.Access;
import dev.palisade.kv.state.keys.SortedHistory;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.lease.Lease;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.ScratchFullException;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.TablePages;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.StoredLease;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A state as a snapshot file of etcd: its database, and then the SHA-256 of that. It has only the
 * fields of etcd 3.4, to which later versions add their own. Not thread-safe.
 */
public final class EtcdExport implements AutoCloseable {
  /** etcd raises it with each change of its users and roles. */
  static final long AUTH_REVISION = 1;

  private static final int DIGEST_BYTES = 32;
  private static final long DEFAULT_QUOTA_BYTES = 2L << 30;

  private final Store snapshot;
  private final Runnable pause;
  private final long compactedRevision;
  private final long revision;
  private final SortedHistory history;
  private final BoltWriter file;

  /**
   * Sorts the history, and measures the file.
   *
   * @param snapshot of a store; it must stay open as long as this
   * @param isFinal whether its cluster has stopped with this state
   * @param pause is called between rows; it may throw to end the work
   */
  public EtcdExport(Store snapshot, EtcdUsers users, boolean isFinal, Runnable pause)
      throws IOException {
    this.snapshot = snapshot;
    this.pause = pause;
    StateSummary state = StateSummary.of(snapshot);
    compactedRevision = firstWatchedRevision(state);
    revision = Math.max(state.revision(), compactedRevision);
    try {
      history = new SortedHistory(snapshot, compactedRevision, pause);
    } catch (ScratchFullException e) {
      throw new IOException(
          "no room to sort the keys of all versions, which may take 2 GiB and half of the free disk; free some disk, compact the history, or use 'palisade snapshot save'",
          e);
    }
    try {
      file = new BoltWriter(buckets(users, isFinal));
    } catch (IOException | RuntimeException e) {
      history.close();
      throw e;
    }
  }

  /** The users and roles of a state; see {@link EtcdUsers#of}. */
  public static EtcdUsers.Export usersOf(Store state, @Nullable String rootBcrypt) {
    Access access = new Access(new StateHash(0, 0), () -> Rules.NEWEST, () -> 0);
    access.load(state);
    return EtcdUsers.of(access.policy(), rootBcrypt);
  }

  /** The revision that etcd will have. */
  public long revision() {
    return revision;
  }

  /** The first revision that etcd's clients can read and watch; 0 if they have all. */
  public long compactedRevision() {
    return compactedRevision;
  }

  public long bytes() {
    return file.bytes() + DIGEST_BYTES;
  }

  /** No cursor of the snapshot is open while it calls the stream. */
  public void writeTo(OutputStream out) throws IOException {
    HashingOutputStream hashing = new HashingOutputStream(Hashing.sha256(), out);
    file.writeTo(hashing);
    out.write(hashing.hash().asBytes());
  }

  /** A sentence for each thing besides users and roles that etcd will not honour. */
  public List<String> losses() {
    List<String> all = new ArrayList<>();
    count(all, Layout.FENCES, _ -> true, "fences", "etcd neither grants nor checks tokens");
    count(
        all,
        Layout.PROTECTIONS,
        _ -> true,
        "protected prefixes",
        "etcd accepts writes without a token");
    count(all, Layout.QUOTAS, _ -> true, "quotas", "etcd does not enforce them");
    count(all, Layout.PLACES, _ -> true, "holders and waiters of native locks", "they end");
    count(
        all,
        Layout.LEASES,
        row -> !leaseOf(row).owner.isEmpty(),
        "leases with an owner",
        "in etcd, other users can renew them");
    count(
        all,
        Layout.LEASES,
        row -> leaseOf(row).id < 0,
        "leases with a negative id",
        "etcd may drop them at its start, and keep their keys");
    if (bytes() > DEFAULT_QUOTA_BYTES * 3 / 4) {
      all.add(
          "etcd refuses writes beyond 2 GiB; start it with a --quota-backend-bytes well above "
              + bytes());
    }
    return all;
  }

  private void count(
      List<String> losses, byte table, Predicate<TablePages.Row> counts, String what, String fate) {
    long count =
        Stream.generate(new TablePages(snapshot, table)::next)
            .takeWhile(Objects::nonNull)
            .filter(counts)
            .count();
    if (count > 0) {
      losses.add("%s (%,d): %s".formatted(what, count, fate));
    }
  }

  /**
   * etcd lets a watch begin at its compacted revision, whose changes must therefore be whole. It
   * also knows no epochs, so a client from before the last restore must find its revision
   * compacted.
   */
  private long firstWatchedRevision(StateSummary state) {
    Epochs epochs = new Epochs(new StateHash(0, 0));
    epochs.load(snapshot);
    return Math.max(
        state.compactedRevision() == 0 ? 0 : state.compactedRevision() + 1, epochs.restoredAt());
  }

  private Map<String, BoltWriter.Bucket> buckets(EtcdUsers users, boolean isFinal) {
    Map<String, BoltWriter.Bucket> all = new TreeMap<>();
    for (String empty :
        List.of(
            EtcdSchema.ALARM, EtcdSchema.CLUSTER, EtcdSchema.MEMBERS, EtcdSchema.MEMBERS_REMOVED)) {
      all.put(empty, _ -> {});
    }
    all.put(EtcdSchema.KEY, this::putVersions);
    all.put(EtcdSchema.META, this::putMeta);
    all.put(EtcdSchema.LEASE, this::putLeases);
    all.put(
        EtcdSchema.AUTH,
        rows -> {
          rows.put(ascii(EtcdSchema.AUTH_ENABLED), new byte[] {(byte) (users.isEnabled() ? 1 : 0)});
          rows.put(ascii(EtcdSchema.AUTH_REVISION), number(AUTH_REVISION));
        });
    all.put(EtcdSchema.AUTH_USERS, rows -> putNamed(users.users(), rows));
    all.put(EtcdSchema.AUTH_ROLES, rows -> putNamed(users.roles(), rows));
    all.put(EtcdSchema.PALISADE, rows -> PalisadeBucket.write(snapshot, isFinal, rows));
    return all;
  }

  private void putVersions(BoltWriter.Rows rows) throws IOException {
    long last = 0;
    long sub = 0;
    history.rewind();
    for (Version each = history.next(); each != null; each = history.next()) {
      pause.run();
      sub = each.modRevision() == last ? sub + 1 : 0;
      last = each.modRevision();
      putVersion(EtcdSchema.revisionKey(last, sub, each.isTombstone()), each, rows);
    }
    if (Math.max(last, 1) < revision) {
      // etcd takes its revision from the last row. No client can read or watch the empty key.
      rows.put(EtcdSchema.revisionKey(revision, 0, true), new byte[0]);
    }
  }

  private void putVersion(byte[] key, Version version, BoltWriter.Rows rows) throws IOException {
    KeyValue.Builder pair =
        KeyValue.newBuilder().setKey(UnsafeByteOperations.unsafeWrap(version.key()));
    if (!version.isTombstone()) {
      pair.setCreateRevision(version.createRevision())
          .setModRevision(version.modRevision())
          .setVersion(version.version())
          .setLease(version.lease());
    }
    KeyValue head = pair.build();
    if (version.valueBytes() == 0) {
      rows.put(key, head.toByteArray());
      return;
    }
    int fieldBytes =
        CodedOutputStream.computeUInt32Size(KeyValue.VALUE_FIELD_NUMBER, version.valueBytes())
            + version.valueBytes();
    rows.put(
        key,
        head.getSerializedSize() + fieldBytes,
        out ->
            head.toBuilder()
                .setValue(UnsafeByteOperations.unsafeWrap(history.valueOf(version)))
                .build()
                .writeTo(out));
  }

  private void putMeta(BoltWriter.Rows rows) throws IOException {
    rows.put(ascii(EtcdSchema.CONSISTENT_INDEX), number(1)); // etcd's restore replaces it.
    if (compactedRevision > 0) {
      byte[] compacted = EtcdSchema.revisionKey(compactedRevision, 0, false);
      rows.put(ascii(EtcdSchema.FINISHED_COMPACTION), compacted);
      rows.put(ascii(EtcdSchema.SCHEDULED_COMPACTION), compacted);
    }
  }

  /** Each begins its full time again, so none ends before its holder's deadline. */
  private void putLeases(BoltWriter.Rows rows) throws IOException {
    TablePages leases = new TablePages(snapshot, Layout.LEASES);
    for (TablePages.Row row = leases.next(); row != null; row = leases.next()) {
      Lease lease = leaseOf(row);
      long seconds = Math.ceilDiv(lease.view().ttlMillis(), 1_000);
      rows.put(
          number(lease.id),
          StoredLease.newBuilder().setID(lease.id).setTTL(seconds).build().toByteArray());
    }
  }

  private static Lease leaseOf(TablePages.Row row) {
    return Lease.ofRow(BigEndian.getLong(row.key(), 1), row.value());
  }

  private static void putNamed(List<byte[]> messages, BoltWriter.Rows rows) throws IOException {
    for (byte[] each : messages) {
      rows.put(EtcdUsers.nameOf(each), each);
    }
  }

  private static byte[] ascii(String name) {
    return name.getBytes(StandardCharsets.US_ASCII);
  }

  static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  @Override
  public void close() {
    history.close();
  }
}
