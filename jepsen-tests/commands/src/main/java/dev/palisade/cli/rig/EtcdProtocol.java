package dev.palisade.cli.rig;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrantResponse;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.StatusRequest;
import java.time.Duration;
import java.util.function.Function;

/** The calls of etcd. */
final class EtcdProtocol implements Protocol {
  /** As both ends of a range, it means all keys. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  @Override
  public PlainCall<?> put(ByteString key, ByteString value) {
    PutRequest request = PutRequest.newBuilder().setKey(key).setValue(value).build();
    return PlainCall.of(KVGrpc.getPutMethod(), request, Function.identity());
  }

  PlainCall<?> get(ByteString key) {
    RangeRequest request = RangeRequest.newBuilder().setKey(key).build();
    return PlainCall.of(KVGrpc.getRangeMethod(), request, Function.identity());
  }

  @Override
  public PlainCall<?> range(int keys) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setLimit(keys).build();
    return PlainCall.of(KVGrpc.getRangeMethod(), request, Function.identity());
  }

  @Override
  public PlainCall<?> shortSession() {
    return grant(Duration.ofSeconds(1));
  }

  @Override
  public PlainCall<Long> grant(Duration ttl) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
    return PlainCall.of(LeaseGrpc.getLeaseGrantMethod(), request, LeaseGrantResponse::getID);
  }

  /** The method is a stream, which also answers a single message. */
  @Override
  public PlainCall<Boolean> renew(long lease) {
    LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return PlainCall.of(
        LeaseGrpc.getLeaseKeepAliveMethod(), request, answer -> answer.getTTL() > 0);
  }

  /** Asks a node whether it leads. */
  PlainCall<Boolean> leads() {
    return PlainCall.of(
        MaintenanceGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        answer ->
            answer.getLeader() != 0 && answer.getLeader() == answer.getHeader().getMemberId());
  }
}
