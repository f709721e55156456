package dev.palisade.kv.migration.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.palisade.fuzz.Decoder;
import dev.palisade.fuzz.InputFile;
import dev.palisade.kv.migration.bbolt.BoltLayout;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.Scrub;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.Permission;
import dev.palisade.proto.etcd.StoredLease;
import dev.palisade.proto.etcd.StoredRole;
import dev.palisade.proto.etcd.StoredUser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Converts a database of etcd, and checks the state. The input is its pages from the list of
 * buckets on; a meta page with the right checksum is put before them.
 */
public final class DatabaseDecoder implements Decoder {
  private static final int PAGE_BYTES = 1_024;
  private static final int MOST_CHECKED_REVISIONS = 1_000;

  private final InputFile file = new InputFile();

  @Override
  public boolean accepts(byte[] input) throws IOException {
    int pages = 2 + Math.ceilDiv(input.length, PAGE_BYTES);
    ByteBuffer meta = buffer(BoltLayout.META_BYTES);
    meta.putInt(BoltLayout.MAGIC).putInt(BoltLayout.VERSION).putInt(PAGE_BYTES);
    meta.putLong(16, 2).putLong(40, pages).putLong(56, BoltLayout.checksum(meta));
    Path path =
        file.with(
            buffer(pages * PAGE_BYTES)
                .put(BoltLayout.PAGE_HEADER_BYTES, meta.array())
                .put(2 * PAGE_BYTES, input)
                .array());
    MemoryStore store = new MemoryStore();
    try (EtcdDatabase database = EtcdDatabase.open(path)) {
      new EtcdImport(database, _ -> {}, _ -> {}).fill(store);
    } catch (IOException refused) {
      return false;
    }
    Decoder.check(Scrub.defectOf(store) == null, "the rows of the state agree");
    KvStateMachine state = KvStateMachine.withSmallCaches(store);
    long oldest = Math.max(1, state.compactedRevision());
    for (long at = oldest;
        at <= Math.min(state.revision(), oldest + MOST_CHECKED_REVISIONS);
        at++) {
      Decoder.check(
          state.read(new Query.Get(bytes("a"), new Query.At.Revision(at)))
              instanceof Query.Answer.Got,
          "its history can be read");
    }
    return true;
  }

  @Override
  public List<byte[]> examples() {
    ByteString root = ByteString.copyFromUtf8("root");
    ByteString app = ByteString.copyFromUtf8("app");
    StoredUser user =
        StoredUser.newBuilder()
            .setName(root)
            .addRoles("app")
            .addRoles("root")
            .setPassword(ByteString.copyFromUtf8("$2a$04$" + "a".repeat(53)))
            .build();
    StoredRole role =
        StoredRole.newBuilder()
            .setName(app)
            .addPermissions(Permission.newBuilder().setKey(app).setRangeEnd(root))
            .build();
    byte[] buckets =
        leaf(
            2,
            BoltLayout.BUCKET_FLAG,
            bytes(EtcdSchema.AUTH),
            inline(bytes(EtcdSchema.AUTH_ENABLED), new byte[] {1}),
            bytes(EtcdSchema.AUTH_ROLES),
            inline(app.toByteArray(), role.toByteArray()),
            bytes(EtcdSchema.AUTH_USERS),
            inline(root.toByteArray(), user.toByteArray()),
            bytes(EtcdSchema.KEY),
            buffer(BoltLayout.BUCKET_HEADER_BYTES).putLong(3).array(),
            bytes(EtcdSchema.LEASE),
            inline(
                Longs.toByteArray(7),
                StoredLease.newBuilder().setID(7).setTTL(60).build().toByteArray()),
            bytes(EtcdSchema.META),
            inline(bytes(EtcdSchema.SCHEDULED_COMPACTION), at(3, 0)));
    ByteBuffer branch =
        header(3, BoltLayout.BRANCH, 1)
            .putInt(BoltLayout.ELEMENT_BYTES)
            .putInt(at(2, 0).length)
            .putLong(4)
            .put(at(2, 0));
    byte[] changes =
        leaf(
            4,
            0,
            at(2, 0),
            pair("a", 2, 1),
            at(3, 0),
            pair("a", 3, 2),
            at(4, 0),
            pair("b", 4, 1),
            at(4, 1),
            pair("a", 4, 3),
            EtcdSchema.revisionKey(5, 0, true),
            pair("a", 0, 0),
            at(7, 0),
            new byte[0]);
    return List.of(
        buffer(2 * PAGE_BYTES + changes.length)
            .put(buckets)
            .put(PAGE_BYTES, branch.array())
            .put(2 * PAGE_BYTES, changes)
            .array());
  }

  private static byte[] at(long revision, int sub) {
    return EtcdSchema.revisionKey(revision, sub, false);
  }

  private static byte[] pair(String key, long revision, long version) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setModRevision(revision)
        .setCreateRevision(revision - version + 1)
        .setVersion(version)
        .setLease(7)
        .build()
        .toByteArray();
  }

  private static byte[] inline(byte[] key, byte[] value) {
    byte[] leaf = leaf(0, 0, key, value);
    return buffer(BoltLayout.BUCKET_HEADER_BYTES + leaf.length)
        .put(BoltLayout.BUCKET_HEADER_BYTES, leaf)
        .array();
  }

  private static byte[] leaf(long id, int flags, byte[]... keysAndValues) {
    ByteBuffer page = header(id, BoltLayout.LEAF, keysAndValues.length / 2);
    int distance = keysAndValues.length / 2 * BoltLayout.ELEMENT_BYTES;
    for (int i = 0; i < keysAndValues.length; i += 2) {
      page.putInt(flags)
          .putInt(distance)
          .putInt(keysAndValues[i].length)
          .putInt(keysAndValues[i + 1].length);
      distance += keysAndValues[i].length + keysAndValues[i + 1].length - BoltLayout.ELEMENT_BYTES;
    }
    Arrays.stream(keysAndValues).forEach(page::put);
    return Arrays.copyOf(page.array(), page.position());
  }

  private static ByteBuffer header(long id, short kind, int elements) {
    return buffer(PAGE_BYTES).putLong(id).putShort(kind).putShort((short) elements).putInt(0);
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
