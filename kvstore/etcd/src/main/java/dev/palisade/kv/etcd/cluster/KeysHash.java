package dev.palisade.kv.etcd.cluster;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.read.LongAnswer;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.kv.state.keys.DeferredPairs;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.WholeRange;
import io.grpc.Status;
import java.util.Objects;
import java.util.function.IntConsumer;
import java.util.zip.CRC32C;

/**
 * A checksum of all pairs of this node at one revision, read from one view with the caller's
 * rights. The hash of the state cannot serve: it also covers sessions, which change without a
 * revision.
 */
final class KeysHash {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private KeysHash() {}

  static void compute(EtcdCall<?> call, long revision, IntConsumer then) {
    RangeRequest.Builder all =
        RangeRequest.newBuilder()
            .setRangeEnd(ZERO)
            .setWhole(WholeRange.getDefaultInstance())
            .setAtRevision(revision)
            .setConsistency(Consistency.STALE);
    call.deferBeyond(Deferral.ALWAYS);
    call.run(Operation.newBuilder().setRange(all), _ -> sum(call, then));
  }

  private static void sum(EtcdCall<?> call, IntConsumer then) {
    LongAnswer answer = Objects.requireNonNull(call.longAnswer());
    DeferredPairs pairs = answer.pairs(answer.sources().getFirst());
    CRC32C checksum = new CRC32C();
    answer.repeat(
        _ -> {
          pairs
              .read()
              .forEach(pair -> checksum.update(WireValues.pair(pair).build().toByteArray()));
          return pairs.hasEnded();
        },
        () -> {
          call.release();
          // That of no keys is 0, which JSON leaves out and clients take for a missing hash.
          then.accept((int) Math.max(1, checksum.getValue()));
        },
        why -> call.fail(EtcdErrors.own(Status.UNAVAILABLE, why)));
  }
}
