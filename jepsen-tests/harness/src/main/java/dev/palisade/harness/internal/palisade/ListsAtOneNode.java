package dev.palisade.harness.internal.palisade;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Status;
import dev.palisade.harness.client.internal.ListClient;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResult;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.protobuf.StatusProto;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Transactions on lists over plain gRPC, without a session. The client stays with its node while
 * that is a member, so followers forward its writes, and a leader that is cut off still gets calls.
 */
final class ListsAtOneNode implements ListClient.Store {
  private final Cluster cluster;
  private final int place;
  private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();

  /** For the node at this place among the members. */
  ListsAtOneNode(Cluster cluster, int place) {
    this.cluster = cluster;
    this.place = place;
  }

  @Override
  public List<List<ListClient.Key>> run(List<ListClient.Step> steps, Duration timeout) {
    TxnRequest.Builder txn = TxnRequest.newBuilder().setWhole(true);
    for (ListClient.Step step : steps) {
      ByteString key = ByteString.copyFromUtf8(step.key());
      if (step.isRead()) {
        txn.addSuccessBuilder()
            .getRangeBuilder()
            .setKey(key)
            .setRangeEnd(ByteString.copyFromUtf8(step.end()));
      } else {
        txn.addSuccessBuilder().getPutBuilder().setKey(key);
      }
    }
    if (steps.stream().allMatch(ListClient.Step::isRead)) {
      txn.setRead(Consistency.LINEARIZABLE);
    }
    List<TxnResult> results =
        KvGrpc.newBlockingStub(channel())
            .withDeadlineAfter(timeout)
            .txn(txn.build())
            .getResultsList();
    return results.stream().map(ListsAtOneNode::keys).toList();
  }

  private static List<ListClient.Key> keys(TxnResult result) {
    return result.getRange().getKvsList().stream()
        .map(
            kv ->
                new ListClient.Key(
                    kv.getKey().toStringUtf8(), kv.getCreateRevision(), kv.getVersion()))
        .toList();
  }

  private ManagedChannel channel() {
    List<Integer> members = cluster.nodes();
    ManagedChannel channel =
        channels.computeIfAbsent(
            members.get(place % members.size()),
            node ->
                cluster.clientTls().channel(cluster.clientAddress(node)).disableRetry().build());
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff(); // The node may just have started again.
    }
    return channel;
  }

  @Override
  public boolean isRefusal(RuntimeException failure) {
    try {
      return failure.getCause() instanceof ConnectException
          || (StatusProto.fromThrowable(failure) instanceof Status status
              && status.getDetailsCount() > 0
              && status.getDetails(0).unpack(Error.class).getOutcome() == Error.Outcome.REFUSED);
    } catch (InvalidProtocolBufferException otherDetail) {
      return false;
    }
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
