package dev.palisade.kv.migration.database;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.etcd.auth.EtcdUsers;
import dev.palisade.kv.migration.bbolt.BoltFile;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.keys.ForeignHistory;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.proto.etcd.KeyValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot file of etcd 3.4 to 3.6, or the database of a stopped member. It never writes to the
 * file. Every exception names the file and the cause. Not thread-safe.
 */
public final class EtcdDatabase implements AutoCloseable {
  // A snapshot file is whole sectors, and then their SHA-256.
  private static final int SECTOR_BYTES = 512;
  private static final int CHECKSUM_BYTES = 32;

  /** For a bucket that is read into memory; each row counts with {@link #ROW_OVERHEAD_BYTES}. */
  private static final int MOST_BUCKET_BYTES = 16 << 20;

  private static final int ROW_OVERHEAD_BYTES = 64;

  private static final byte[] OWN_MAGIC = "PALIS".getBytes(StandardCharsets.US_ASCII);

  private final Path path;
  private final BoltFile file;
  private final boolean hasChecksum;

  private EtcdDatabase(Path path, BoltFile file, boolean hasChecksum) {
    this.path = path;
    this.file = file;
    this.hasChecksum = hasChecksum;
  }

  /** Whether {@link #open} reads this file, or knows best what is wrong with it. */
  public static boolean recognizes(Path path) throws IOException {
    // The values in a backup of ours may look like a meta page.
    return Files.isRegularFile(path)
        && !MoreFiles.asByteSource(path)
            .slice(0, OWN_MAGIC.length)
            .contentEquals(ByteSource.wrap(OWN_MAGIC))
        && (BoltFile.isOne(path) || Packing.of(path).isPresent());
  }

  /** Opens it, and verifies its checksum if it has one. */
  public static EtcdDatabase open(Path path) throws IOException {
    long bytes = Files.size(path);
    Optional<Packing> packing = Packing.of(path);
    if (packing.isPresent()) {
      throw new IOException(path + ": " + packing.get().refusal());
    }
    BoltFile file = null;
    try {
      file = BoltFile.open(path);
      boolean hasChecksum = bytes % SECTOR_BYTES != 0;
      if (hasChecksum) {
        verifyChecksum(path, bytes);
      }
      requireKnownSchema(file);
      return new EtcdDatabase(path, file, hasChecksum);
    } catch (IOException e) {
      if (file != null) {
        file.close();
      }
      throw new IOException(path + ": " + e.getMessage(), e);
    }
  }

  /** The same for a snapshot, with warnings if it may lack writes. */
  public static EtcdDatabase open(Path file, Consumer<String> warnings) throws IOException {
    EtcdDatabase database = open(file);
    if (!database.hasChecksum()) {
      warnings.accept(
          file
              + " has no checksum, so damage within values goes unnoticed; if it is a member's database, the newest writes may be only in that member's log; prefer 'etcdctl snapshot save'");
    }
    if (database.file.hasDamagedMetaPage()) {
      warnings.accept(
          "one of the two meta pages of "
              + file
              + " is damaged, so the newest writes may be missing");
    }
    return database;
  }

  private static void verifyChecksum(Path path, long bytes) throws IOException {
    if (bytes % SECTOR_BYTES != CHECKSUM_BYTES) {
      throw new IOException(
          "it is cut off, or bytes were added: %,d bytes are not whole pages and a checksum; copy it again, as a binary file"
              .formatted(bytes));
    }
    ByteSource all = MoreFiles.asByteSource(path);
    long end = bytes - CHECKSUM_BYTES;
    if (!Arrays.equals(
        all.slice(0, end).hash(Hashing.sha256()).asBytes(),
        all.slice(end, CHECKSUM_BYTES).read())) {
      throw damaged("it does not match the SHA-256 checksum at its end");
    }
  }

  private static void requireKnownSchema(BoltFile file) throws IOException {
    if (!file.has(EtcdSchema.KEY) || !file.has(EtcdSchema.META)) {
      throw new IOException(
          "it is a bbolt database, but not etcd's: it lacks the bucket 'key' or 'meta'");
    }
    // Up to 3.8, etcd declares no change of its schema.
    byte[] version = file.get(EtcdSchema.META, EtcdSchema.STORAGE_VERSION);
    if (version != null && !new String(version, StandardCharsets.UTF_8).matches("3\\.[4-8]\\..*")) {
      throw new IOException(
          "it has storage version "
              + Keys.show(version)
              + ", which this program does not know; use a newer version");
    }
  }

  /** A snapshot file has one, and the database of a member has none. */
  public boolean hasChecksum() {
    return hasChecksum;
  }

  /** The last entry of etcd's log that is in the data. */
  public long consistentIndex() throws IOException {
    return number(EtcdSchema.META, EtcdSchema.CONSISTENT_INDEX);
  }

  public long authRevision() throws IOException {
    return number(EtcdSchema.AUTH, EtcdSchema.AUTH_REVISION);
  }

  /** Only etcd's own data goes on at its revision. */
  public Continuation continuation() throws IOException {
    return palisadeBucket() == null ? Continuation.SAME_EPOCH : Continuation.NEW_EPOCH;
  }

  /** See {@link PalisadeBucket#in}. */
  public @Nullable PalisadeBucket palisadeBucket() throws IOException {
    try {
      return PalisadeBucket.in(file);
    } catch (IOException e) {
      throw named(e);
    }
  }

  public EtcdUsers users() throws IOException {
    byte[] enabled = get(EtcdSchema.AUTH, EtcdSchema.AUTH_ENABLED);
    if (enabled != null && (enabled.length != 1 || (enabled[0] & ~1) != 0)) {
      throw named(damaged("it does not say whether authentication is enabled"));
    }
    return new EtcdUsers(
        enabled != null && enabled[0] == 1,
        values(EtcdSchema.AUTH_USERS),
        values(EtcdSchema.AUTH_ROLES));
  }

  /** The values of a small bucket. */
  public List<byte[]> values(String bucket) throws IOException {
    List<byte[]> values = new ArrayList<>();
    AtomicLong bytes = new AtomicLong();
    forEach(
        bucket,
        (_, value) -> {
          if (bytes.addAndGet((long) value.length + ROW_OVERHEAD_BYTES) > MOST_BUCKET_BYTES) {
            throw new IOException(
                "bucket '%s' exceeds %,d bytes; delete some of its entries in etcd"
                    .formatted(bucket, MOST_BUCKET_BYTES));
          }
          values.add(value);
        });
    return values;
  }

  /** See {@link BoltFile#get}. */
  public byte @Nullable [] get(String bucket, String key) throws IOException {
    try {
      return file.get(bucket, key);
    } catch (IOException e) {
      throw named(e);
    }
  }

  /** See {@link BoltFile#forEach}. */
  public void forEach(String bucket, BoltFile.Rows rows) throws IOException {
    try {
      file.forEach(bucket, rows);
    } catch (InvalidProtocolBufferException e) {
      throw named(damaged("a row of bucket '" + bucket + "' cannot be decoded"));
    } catch (IOException e) {
      throw named(e);
    }
    requireUnchanged();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** A compaction counts from the moment at which it was scheduled; 0 if there was none. */
  long compactedRevision() throws IOException {
    long compacted = 0;
    for (String name : List.of(EtcdSchema.SCHEDULED_COMPACTION, EtcdSchema.FINISHED_COMPACTION)) {
      byte[] row = get(EtcdSchema.META, name);
      try {
        compacted = Math.max(compacted, row == null ? 0 : revisionOf(row));
      } catch (IOException e) {
        throw named(e);
      }
    }
    return compacted;
  }

  /**
   * Whether etcd's {@code --bump-revision} has marked this revision. The mark of an export is a
   * tombstone, and may be the first revision of an epoch, before which there is none. Slow.
   */
  boolean isBumpedTo(long revision) throws IOException {
    byte[] mark = EtcdSchema.revisionKey(revision, 0, false);
    AtomicBoolean isFound = new AtomicBoolean();
    forEach(
        EtcdSchema.KEY,
        (key, row) -> {
          if (row.length == 0 && Arrays.equals(key, mark)) {
            isFound.set(true);
          }
        });
    return isFound.get();
  }

  /** Passes on all changes in their order. One with an empty key only marks its revision. */
  void forEachChange(Consumer<Version> each) throws IOException {
    forEach(EtcdSchema.KEY, (key, row) -> each.accept(changeOf(key, row)));
  }

  private static Version changeOf(byte[] revisionKey, byte[] row) throws IOException {
    long revision = revisionOf(revisionKey);
    int sub = BigEndian.getInt(revisionKey, EtcdSchema.REVISION_BYTES - Integer.BYTES);
    CodedInputStream input = UnsafeByteOperations.unsafeWrap(row).newCodedInput();
    input.enableAliasing(true);
    KeyValue pair = KeyValue.parseFrom(input);
    byte[] key = pair.getKey().toByteArray();
    long hlc = ForeignHistory.hlcOf(revision);
    boolean isMark = key.length == 0 && pair.getValue().isEmpty();
    if (isMark || (revisionKey.length > EtcdSchema.REVISION_BYTES && revision > 1)) {
      return new Version(
          key, Version.NO_VALUE, 0, revision, sub, 0, 0, hlc, 0, Version.Digest.NONE);
    }
    long created = pair.getCreateRevision();
    if (key.length == 0
        || pair.getModRevision() != revision
        || created < 2
        || created > revision
        || pair.getVersion() < 1) {
      throw damaged(
          "key %s has impossible numbers at revision %d".formatted(Keys.show(key), revision));
    }
    byte[] value = pair.getValue().toByteArray();
    return new Version(
        key,
        value,
        value.length,
        revision,
        sub,
        created,
        pair.getVersion(),
        hlc,
        pair.getLease(),
        Version.Digest.NONE);
  }

  private static long revisionOf(byte[] key) throws IOException {
    if (key.length >= EtcdSchema.REVISION_BYTES) {
      long main = BigEndian.getLong(key, 0);
      int sub = BigEndian.getInt(key, EtcdSchema.REVISION_BYTES - Integer.BYTES);
      if (main >= 0
          && sub >= 0
          && Arrays.equals(
              key, EtcdSchema.revisionKey(main, sub, key.length > EtcdSchema.REVISION_BYTES))) {
        return main;
      }
    }
    throw damaged(Keys.show(key) + " is not a revision");
  }

  /** 0 if it does not exist. */
  private long number(String bucket, String key) throws IOException {
    byte[] row = get(bucket, key);
    if (row != null && row.length != Long.BYTES) {
      throw named(damaged("'" + key + "' is not a number"));
    }
    return row == null ? 0 : BigEndian.getLong(row, 0);
  }

  /** A file that is being written seems damaged, so that cause comes first. */
  IOException named(Exception cause) throws IOException {
    requireUnchanged();
    return new IOException(path + ": " + cause.getMessage(), cause);
  }

  private void requireUnchanged() throws IOException {
    if (file.hasChanged()) {
      throw new IOException(
          path
              + ": it changed while it was read; stop etcd, or use a file from 'etcdctl snapshot save'");
    }
  }

  static IOException damaged(String how) {
    return new IOException("it is damaged: " + how + "; use another copy");
  }
}
