package dev.palisade.kv.migration.log;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.palisade.proto.etcd.log.MemberChange;
import dev.palisade.proto.etcd.log.SnapFile;
import dev.palisade.proto.etcd.log.V2Request;
import dev.palisade.proto.etcd.log.WalEntry;
import dev.palisade.proto.etcd.log.WalIdentity;
import dev.palisade.proto.etcd.log.WalSnapshot;
import dev.palisade.proto.etcd.log.WalState;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/** Writes a log as etcd does. */
final class WalBuilder {
  static final String FIRST_FILE = "0000000000000000-0000000000000000.wal";

  private final CRC32C crc = new CRC32C();
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();

  WalBuilder() {
    cut();
  }

  /** Returns the current file, and begins the next. */
  byte[] cut() {
    byte[] bytes = file.toByteArray();
    file.reset();
    add(WalRecords.CHECKSUM, ByteString.EMPTY);
    add(WalRecords.IDENTITY, WalIdentity.newBuilder().setMember(1).build().toByteString());
    return bytes;
  }

  WalBuilder entry(long index, long term, ByteString data) {
    return add(
        WalRecords.ENTRY,
        WalEntry.newBuilder().setIndex(index).setTerm(term).setData(data).build().toByteString());
  }

  WalBuilder change(long index, MemberChange.Kind kind, long member, String json) {
    MemberChange change =
        MemberChange.newBuilder()
            .setKind(kind)
            .setMember(member)
            .setJson(copyFromUtf8(json))
            .build();
    return add(
        WalRecords.ENTRY,
        WalEntry.newBuilder()
            .setType(1)
            .setIndex(index)
            .setTerm(2)
            .setData(change.toByteString())
            .build()
            .toByteString());
  }

  WalBuilder snapshot(long index, long term) {
    return add(
        WalRecords.SNAPSHOT,
        WalSnapshot.newBuilder().setIndex(index).setTerm(term).build().toByteString());
  }

  WalBuilder commit(long index) {
    return add(WalRecords.STATE, WalState.newBuilder().setCommit(index).build().toByteString());
  }

  WalBuilder add(int type, ByteString data) {
    crc.update(data.toByteArray());
    UnknownFieldSet.Builder fields =
        UnknownFieldSet.newBuilder()
            .mergeVarintField(1, type)
            .addField(2, UnknownFieldSet.Field.newBuilder().addVarint(crc.getValue()).build());
    byte[] record =
        (data.isEmpty() ? fields : fields.mergeLengthDelimitedField(3, data)).build().toByteArray();
    int padding = -record.length & 7;
    long head = record.length | (padding == 0 ? 0 : (0x80L | padding) << 56);
    file.writeBytes(
        ByteBuffer.allocate(Long.BYTES + record.length + padding)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(head)
            .put(record)
            .array());
    return this;
  }

  static byte[] snapFile(ByteString json) {
    ByteString content = SnapFile.Content.newBuilder().setJson(json).build().toByteString();
    return SnapFile.newBuilder()
        .setCrc(EtcdLog.crcOf(content))
        .setContent(content)
        .build()
        .toByteArray();
  }

  static ByteString v2Put(String path, String value) {
    return V2Request.newBuilder()
        .setMethod(copyFromUtf8("PUT"))
        .setPath(copyFromUtf8(path))
        .setValue(copyFromUtf8(value))
        .build()
        .toByteString();
  }
}
