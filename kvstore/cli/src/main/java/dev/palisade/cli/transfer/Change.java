package dev.palisade.cli.transfer;

import dev.palisade.client.Bytes;
import dev.palisade.client.KeyRange;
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
 */
record Change(Bytes key, @Nullable Bytes value, long modRevision) {
  static final long ALWAYS = -1;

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
  }

  static Change readFrom(DataInputStream in) throws IOException {
    Bytes key = Bytes.wrap(in.readNBytes(in.readInt()));
    int size = in.readInt();
    return new Change(key, size < 0 ? null : Bytes.wrap(in.readNBytes(size)), in.readLong());
  }
}
