package dev.palisade.kv.etcd.cluster;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.RangeResponse;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

/**
 * A checksum of all pairs of this node at one revision, read page by page with the caller's rights.
 * The hash of the state cannot serve: it also covers sessions, which change without a revision.
 */
final class KeysHash {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final EtcdCall<?> call;
  private final long revision;
  private final IntConsumer then;
  private final CRC32C checksum = new CRC32C();

  private KeysHash(EtcdCall<?> call, long revision, IntConsumer then) {
    this.call = call;
    this.revision = revision;
    this.then = then;
  }

  static void compute(EtcdCall<?> call, long revision, IntConsumer then) {
    new KeysHash(call, revision, then).readFrom(ByteString.EMPTY);
  }

  private void readFrom(ByteString key) {
    RangeRequest.Builder page =
        RangeRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(ZERO)
            .setAtRevision(revision)
            .setConsistency(Consistency.STALE);
    call.run(Operation.newBuilder().setRange(page), result -> add(result.getRange()));
  }

  private void add(RangeResponse page) {
    for (KeyValue pair : page.getKvsList()) {
      checksum.update(pair.toByteArray());
    }
    if (page.getMore()) {
      readFrom(page.getKvsList().getLast().getKey().concat(ZERO));
    } else {
      then.accept((int) checksum.getValue());
    }
  }
}
