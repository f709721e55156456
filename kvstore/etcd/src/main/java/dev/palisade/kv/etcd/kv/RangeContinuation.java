package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import io.grpc.Status;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks for a range in pieces, each after the last key of the one before. The first brings the count
 * and fixes the revision. So nothing of the store is held while the client reads, and other calls
 * get their turns in between.
 */
final class RangeContinuation {
  private final EtcdNode node;
  private final EtcdCall<?> call;
  private final RangeShape shape;
  private final Operation.Builder operation;
  private final int firstBytes;

  /** The header and the count; null before the first piece. */
  private @Nullable RangeResponse summary;

  /**
   * Prepares a request that {@link RangeShape#comesInPieces}.
   *
   * @param whole the native operation for the whole range
   * @param firstBytes the size of the first piece
   */
  RangeContinuation(
      EtcdNode node, EtcdCall<?> call, RangeRequest request, Operation whole, int firstBytes) {
    this.firstBytes = firstBytes;
    this.node = node;
    this.call = call;
    shape = new RangeShape(request);
    operation = whole.toBuilder();
  }

  /**
   * Reads the next piece. Only the last has a header, the count and {@code more}; all of them
   * merged are the answer.
   */
  void next(Consumer<RangeResponse> receiver) {
    if (summary == null || shape.isFiltered()) {
      operation
          .getRangeBuilder()
          .getWholeBuilder()
          .setMaxBytes(summary == null ? firstBytes : Limits.RANGE_BYTES);
    } else {
      operation.getRangeBuilder().clearWhole(); // A page is not counted again.
    }
    call.attempt(
        operation,
        result -> {
          if (!result.hasError()) {
            receiver.accept(pieceOf(result.getRange()));
          } else if (result.getError().getCode() == ErrorCode.COMPACTED && shape.revision() == 0) {
            call.fail(
                EtcdErrors.own(
                    Status.UNAVAILABLE,
                    "a compaction overtook the reading of this range; try again"));
          } else {
            call.fail(result.getError());
          }
        });
  }

  private RangeResponse pieceOf(dev.palisade.proto.kv.RangeResponse read) {
    if (summary == null) {
      summary =
          RangeResponse.newBuilder()
              .setHeader(node.header(read.getNewestRevision()))
              .setCount(read.getCount())
              .build();
    }
    RangeResponse.Builder piece = RangeResponse.newBuilder();
    read.getKvsList().forEach(pair -> piece.addKvs(EtcdPairs.of(pair)));
    var rest = operation.getRangeBuilder();
    if (!read.getMore() || read.getKvsCount() == rest.getLimit()) {
      return piece.mergeFrom(summary).setMore(read.getMore()).build();
    }
    rest.setLimit(Math.max(0, rest.getLimit() - read.getKvsCount()))
        .setAtRevision(read.getRevision())
        .setConsistency(Consistency.STALE)
        .clearAfterCompacted();
    ByteString last = read.getKvsList().getLast().getKey();
    if (shape.isDescending()) {
      rest.setRangeEnd(last);
    } else {
      rest.setKey(after(last));
    }
    return piece.build();
  }

  /** The lowest possible key after one that is not the highest. */
  private static ByteString after(ByteString key) {
    byte[] bytes = key.toByteArray();
    if (bytes.length < Limits.KEY_BYTES) {
      return ByteString.copyFrom(Arrays.copyOf(bytes, bytes.length + 1));
    }
    int last = bytes.length - 1;
    while (bytes[last] == (byte) 0xff) {
      last--;
    }
    bytes[last]++;
    return ByteString.copyFrom(bytes, 0, last + 1);
  }
}
