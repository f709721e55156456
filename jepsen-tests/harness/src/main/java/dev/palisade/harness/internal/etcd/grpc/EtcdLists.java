package dev.palisade.harness.internal.etcd.grpc;

import com.google.protobuf.ByteString;
import dev.palisade.harness.client.internal.ListClient;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.ResponseOp;
import dev.palisade.proto.etcd.TxnRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Transactions on lists through etcd's API. It repeats no call.
 *
 * @param node the same for each call, also after a failure
 */
record EtcdLists(Supplier<Nodes> node) implements ListClient.Store {
  @Override
  public List<List<ListClient.Key>> run(List<ListClient.Step> steps, Duration timeout) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (ListClient.Step step : steps) {
      ByteString key = ByteString.copyFromUtf8(step.key());
      if (step.isRead()) {
        txn.addSuccessBuilder()
            .getRequestRangeBuilder()
            .setKey(key)
            .setRangeEnd(ByteString.copyFromUtf8(step.end()));
      } else {
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(key);
      }
    }
    return node.get().call(KVGrpc.getTxnMethod(), txn.build(), timeout).getResponsesList().stream()
        .map(EtcdLists::keys)
        .toList();
  }

  private static List<ListClient.Key> keys(ResponseOp result) {
    return result.getResponseRange().getKvsList().stream()
        .map(
            kv ->
                new ListClient.Key(
                    kv.getKey().toStringUtf8(), kv.getCreateRevision(), kv.getVersion()))
        .toList();
  }

  @Override
  public boolean isRefusal(RuntimeException failure) {
    return failure instanceof StatusRuntimeException error && GrpcClient.hadNoEffect("txn", error);
  }
}
