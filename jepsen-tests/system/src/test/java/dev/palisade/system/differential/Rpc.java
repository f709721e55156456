package dev.palisade.system.differential;

import com.google.protobuf.Message;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.util.List;

/** A call with one request and one response, and its path in the JSON gateway. */
record Rpc(MethodDescriptor<? extends Message, ? extends Message> method, String path) {
  private static final List<Rpc> ALL =
      List.of(
          new Rpc(KVGrpc.getRangeMethod(), "kv/range"),
          new Rpc(KVGrpc.getPutMethod(), "kv/put"),
          new Rpc(KVGrpc.getDeleteRangeMethod(), "kv/deleterange"),
          new Rpc(KVGrpc.getTxnMethod(), "kv/txn"),
          new Rpc(KVGrpc.getCompactMethod(), "kv/compaction"),
          new Rpc(LeaseGrpc.getLeaseGrantMethod(), "lease/grant"),
          new Rpc(LeaseGrpc.getLeaseRevokeMethod(), "lease/revoke"),
          new Rpc(LeaseGrpc.getLeaseKeepAliveMethod(), "lease/keepalive"),
          new Rpc(LeaseGrpc.getLeaseTimeToLiveMethod(), "lease/timetolive"),
          new Rpc(LeaseGrpc.getLeaseLeasesMethod(), "lease/leases"));

  /** The call that takes this request. */
  static Rpc of(Message request) {
    return ALL.stream()
        .filter(rpc -> prototype(rpc.method.getRequestMarshaller()).getClass().isInstance(request))
        .findFirst()
        .orElseThrow();
  }

  Message emptyResponse() {
    return prototype(method.getResponseMarshaller());
  }

  /** Renewals are a stream, of which a call here uses one message each way. */
  boolean isStream() {
    return !method.getType().serverSendsOneMessage();
  }

  private static Message prototype(Marshaller<?> marshaller) {
    return (Message) ((PrototypeMarshaller<?>) marshaller).getMessagePrototype();
  }
}
