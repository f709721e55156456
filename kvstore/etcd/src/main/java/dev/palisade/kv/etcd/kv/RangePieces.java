package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import io.grpc.Status;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Reads a range of any size in the order of its keys. The first operation counts them and fixes the
 * revision; each further one reads a piece at that revision. So nothing of the store is held while
 * the client reads, and other calls get their turns in between.
 */
final class RangePieces {
  private final EtcdNode node;
  private final EtcdCall<?> call;
  private final RangeShape shape;
  private final Operation.Builder operation;
  private final Consumer<RangeResponse> receiver;
  private long leftPairs;
  private long count;
  private long newestRevision;

  /**
   * Prepares the reading.
   *
   * @param whole the native operation for the whole range
   * @param receiver gets the pieces, and calls {@link #next} after each but the last. Only that has
   *     a header, the count and {@code more}; all of them merged are the answer
   */
  RangePieces(
      EtcdNode node,
      EtcdCall<?> call,
      RangeRequest request,
      Operation.Builder whole,
      Consumer<RangeResponse> receiver) {
    this.node = node;
    this.call = call;
    this.receiver = receiver;
    shape = new RangeShape(request);
    operation = whole;
    leftPairs = shape.limit() == 0 ? Long.MAX_VALUE : shape.limit();
  }

  void begin() {
    Operation.Builder counting = operation.clone();
    counting.getRangeBuilder().setKeysOnly(false).setCountOnly(true);
    call.run(
        counting,
        counted -> {
          count = counted.getRange().getCount();
          newestRevision = counted.getRange().getNewestRevision();
          operation
              .getRangeBuilder()
              .clearWhole()
              .clearAfterCompacted()
              .setConsistency(Consistency.STALE)
              .setAtRevision(counted.getRange().getRevision());
          next();
        });
  }

  void next() {
    // One pair beyond the limit shows that there are more.
    boolean isLimited = !shape.isFiltered() && leftPairs < Limits.RANGE_PAIRS;
    operation.getRangeBuilder().setLimit(isLimited ? leftPairs + 1 : 0);
    call.attempt(operation, this::received);
  }

  private void received(Result result) {
    if (result.getError().getCode() == ErrorCode.COMPACTED && shape.revision() == 0) {
      call.fail(
          EtcdErrors.own(
              Status.UNAVAILABLE, "a compaction overtook the reading of this range; try again"));
      return;
    }
    if (result.hasError()) {
      call.fail(result.getError());
      return;
    }
    var read = result.getRange();
    RangeResponse.Builder piece = RangeResponse.newBuilder();
    for (int i = 0; i < read.getKvsCount() && !piece.getMore(); i++) {
      KeyValue pair = EtcdPairs.of(read.getKvs(i));
      if (shape.selects(pair) && leftPairs == 0) {
        piece.setMore(true);
      } else if (shape.selects(pair)) {
        leftPairs--;
        piece.addKvs(pair);
      }
    }
    if (piece.getMore() || !read.getMore()) {
      piece.setHeader(node.header(newestRevision)).setCount(count);
    } else if (shape.isDescending()) {
      operation.getRangeBuilder().setRangeEnd(read.getKvsList().getLast().getKey());
    } else {
      operation.getRangeBuilder().setKey(after(read.getKvsList().getLast().getKey()));
    }
    receiver.accept(piece.build());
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
