package dev.palisade.kv.etcd.lease;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.kv.MessageFromView;
import dev.palisade.kv.etcd.kv.MessagePart;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.etcd.LeaseTimeToLiveResponse;
import dev.palisade.raft.Invariant;
import java.util.List;

/** The keys of a lease that has more than a page of them, read from a view of this node. */
final class LeaseKeys implements MessagePart {
  private static final byte[] BEFORE_ALL = {};

  private final long lease;
  private final int pieceBytes;
  private final Policy policy;
  private final Caller caller;
  private byte[] lastKey = BEFORE_ALL;
  private long length;

  private LeaseKeys(long lease, int pieceBytes, Policy policy, Caller caller) {
    this.lease = lease;
    this.pieceBytes = pieceBytes;
    this.policy = policy;
    this.caller = caller;
  }

  /** Ends the call with this answer and the keys. */
  static void send(EtcdNode node, EtcdCall<?> call, LeaseTimeToLiveResponse outline) {
    MessageFromView.sendFromCurrentView(
        call,
        pieceBytes -> {
          Policy policy = node.state().get().policy();
          Caller caller = policy.callerOf(call.caller().proof());
          return List.of(
              MessagePart.of(outline::toByteString),
              new LeaseKeys(outline.getID(), pieceBytes, policy, caller));
        });
  }

  @Override
  public boolean measure(StateView view) {
    List<byte[]> keys = next(view);
    Outcome.Denied denied = Authorizer.judge(policy, caller, Needs.toRead(keys));
    if (denied != null) {
      throw EtcdErrors.of(WireErrors.of(denied));
    }
    length += messageOf(keys).getSerializedSize();
    return keys.isEmpty();
  }

  @Override
  public long foundBytes() {
    return length;
  }

  @Override
  public ByteString read(StateView view) {
    List<byte[]> keys = next(view);
    Invariant.check(!keys.isEmpty(), "a lease has the keys that were measured");
    return messageOf(keys).toByteString();
  }

  /** After the last keys come none, and then the first ones again. */
  private List<byte[]> next(StateView view) {
    List<byte[]> keys = view.keysOf(lease, lastKey, pieceBytes);
    lastKey = keys.isEmpty() ? BEFORE_ALL : keys.getLast();
    return keys;
  }

  private static LeaseTimeToLiveResponse messageOf(List<byte[]> keys) {
    return LeaseTimeToLiveResponse.newBuilder()
        .addAllKeys(keys.stream().map(WireValues::bytes).toList())
        .build();
  }
}
