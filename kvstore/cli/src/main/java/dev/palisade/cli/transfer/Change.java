package dev.palisade.cli.transfer;

import dev.palisade.client.Bytes;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Txn;
import dev.palisade.kv.state.command.Limits;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A put or a deletion, if the key is still as expected.
 *
 * @param value null to delete the key
 * @param modRevision that the key must have: 0 if it must be absent, or {@link #ALWAYS}
 * @param addedBytes by how much it raises the usage of a quota; negative if it frees room
 */
record Change(Bytes key, @Nullable Bytes value, long modRevision, int addedBytes) {
  static final long ALWAYS = -1;

  /**
   * @param before the key's present version; null if it must be absent
   */
  static Change replacing(@Nullable KeyValue before, Bytes key, @Nullable Bytes value) {
    int after = value == null ? 0 : key.size() + value.size();
    return before == null
        ? new Change(key, value, 0, after)
        : new Change(key, value, before.modRevision(), after - key.size() - before.value().size());
  }

  /** As a node counts it: with 512 bytes each for its condition and its operation. */
  int bytes() {
    return 1_024 + key.size() + (value == null ? 0 : value.size());
  }

  void addTo(Txn txn) {
    if (modRevision != ALWAYS) {
      txn.ifModRevisionEquals(key, modRevision);
    }
    if (value == null) {
      txn.thenDelete(KeyRange.key(key));
    } else {
      txn.thenPut(key, value);
      if (value.size() > Limits.VALUE_BYTES) {
        txn.whole();
      }
    }
  }

  void writeTo(DataOutputStream out) throws IOException {
    out.writeInt(key.size());
    out.write(key.toByteArray());
    out.writeInt(value == null ? -1 : value.size());
    out.write(value == null ? new byte[0] : value.toByteArray());
    out.writeLong(modRevision);
    out.writeInt(addedBytes);
  }

  static Change readFrom(DataInputStream in) throws IOException {
    Bytes key = Bytes.wrap(in.readNBytes(in.readInt()));
    int size = in.readInt();
    return new Change(
        key, size < 0 ? null : Bytes.wrap(in.readNBytes(size)), in.readLong(), in.readInt());
  }
}
