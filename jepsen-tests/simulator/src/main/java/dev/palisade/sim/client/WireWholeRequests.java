package dev.palisade.sim.client;

import static dev.palisade.sim.client.WireRequests.bytes;
import static dev.palisade.sim.client.WireRequests.end;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.TxnDelete;
import dev.palisade.proto.kv.TxnGet;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRange;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnTakeFence;
import dev.palisade.proto.kv.WholeRange;
import dev.palisade.proto.kv.WholeRange.Order;

/** Converts whole transactions and ranges to the wire format. */
final class WireWholeRequests {
  private WireWholeRequests() {}

  static TxnRequest.Builder txn(Step.Choice choice) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    choice.conditions().forEach(condition -> txn.addCompares(compare(condition)));
    choice.success().forEach(step -> txn.addSuccess(operation(step)));
    choice.failure().forEach(step -> txn.addFailure(operation(step)));
    return txn;
  }

  static RangeRequest.Builder range(RangeQuery range) {
    return RangeRequest.newBuilder()
        .setKey(bytes(range.keys().from()))
        .setRangeEnd(end(range.keys()))
        .setLimit(range.limit())
        .setDescending(range.sorting().direction() == Store.Direction.DESCENDING)
        .setKeysOnly(range.shape() == Shape.KEYS)
        .setCountOnly(range.shape() == Shape.COUNT)
        .setWhole(
            WholeRange.newBuilder()
                .setOrder(Order.valueOf(range.sorting().order().name()))
                .setMinModRevision(range.modified().least())
                .setMaxModRevision(range.modified().most())
                .setMinCreateRevision(range.created().least())
                .setMaxCreateRevision(range.created().most()));
  }

  private static TxnOperation.Builder operation(Step step) {
    TxnOperation.Builder operation = TxnOperation.newBuilder();
    return switch (step) {
      case Step.Put(var key, var value, var lease, var returnPrevious) ->
          operation.setPut(
              TxnPut.newBuilder()
                  .setKey(bytes(key))
                  .setValue(value == null ? ByteString.EMPTY : bytes(value))
                  .setKeepValue(value == null)
                  .setLease(lease == null ? 0 : lease)
                  .setKeepLease(lease == null)
                  .setReturnPrevious(returnPrevious));
      case Step.Delete(var range, var returnPrevious) ->
          operation.setDelete(
              TxnDelete.newBuilder()
                  .setKey(bytes(range.from()))
                  .setRangeEnd(end(range))
                  .setReturnPrevious(returnPrevious));
      case Step.Get(var key) -> operation.setGet(TxnGet.newBuilder().setKey(bytes(key)));
      case Step.Range(var range, var at) -> {
        RangeRequest.Builder read = range(range);
        TxnRange.Builder wire =
            TxnRange.newBuilder()
                .setKey(read.getKey())
                .setRangeEnd(read.getRangeEnd())
                .setLimit(read.getLimit())
                .setDescending(read.getDescending())
                .setKeysOnly(read.getKeysOnly())
                .setCountOnly(read.getCountOnly())
                .setWhole(read.getWhole())
                .setAtRevision(WireRequests.revision(at));
        yield operation.setRange(range.isPage() ? wire.clearWhole() : wire);
      }
      case Step.TakeFence(var fence, var holder, var lease) ->
          operation.setTakeFence(
              TxnTakeFence.newBuilder().setFence(fence).setHolder(holder).setLease(lease));
      case Step.GetFence(var fence) -> operation.setGetFence(fence);
      case Step.ReleaseFence(var token) -> operation.setReleaseFence(WireRequests.guard(token));
      case Step.Choice choice -> operation.setTxn(txn(choice));
    };
  }

  private static Compare.Builder compare(Condition condition) {
    return switch (condition) {
      case Condition.Value value -> ofKeys(value).setValue(bytes(value.value()));
      case Condition.Number number ->
          ofKeys(number)
              .setTarget(Compare.Target.valueOf(number.field().name()))
              .setNumber(number.number());
      case Condition.Free(var fence) ->
          Compare.newBuilder()
              .setTarget(Compare.Target.FREE)
              .setKey(ByteString.copyFromUtf8(fence));
      case Condition.Token(var token) ->
          Compare.newBuilder()
              .setTarget(Compare.Target.TOKEN)
              .setKey(ByteString.copyFromUtf8(token.fence()))
              .setNumber(token.token());
    };
  }

  private static Compare.Builder ofKeys(Condition.OfKeys condition) {
    return Compare.newBuilder()
        .setKey(bytes(condition.keys().from()))
        .setRangeEnd(end(condition.keys()))
        .setOperator(Compare.Operator.valueOf(condition.operator().name()));
  }
}
