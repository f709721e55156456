package dev.palisade.cli.rig;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantLeaseResponse;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.SessionsGrpc;
import java.time.Duration;
import java.util.function.Function;

/** The calls of Palisade. */
final class PalisadeProtocol implements Protocol {
  private static final long SESSION_MILLIS = 1_000;

  @Override
  public PlainCall<?> put(ByteString key, ByteString value) {
    PutRequest request = PutRequest.newBuilder().setKey(key).setValue(value).build();
    return PlainCall.of(KvGrpc.getPutMethod(), request, Function.identity());
  }

  @Override
  public PlainCall<?> range(int keys) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .setLimit(keys)
            .build();
    return PlainCall.of(KvGrpc.getRangeMethod(), request, Function.identity());
  }

  @Override
  public PlainCall<?> shortSession() {
    OpenSessionRequest request =
        OpenSessionRequest.newBuilder().setTtlMillis(SESSION_MILLIS).build();
    return PlainCall.of(SessionsGrpc.getOpenMethod(), request, Function.identity());
  }

  @Override
  public PlainCall<Long> grant(Duration ttl) {
    GrantLeaseRequest request = GrantLeaseRequest.newBuilder().setTtlMillis(ttl.toMillis()).build();
    return PlainCall.of(LeasesGrpc.getGrantMethod(), request, GrantLeaseResponse::getLease);
  }

  @Override
  public PlainCall<Boolean> renew(long lease) {
    RenewLeasesRequest request = RenewLeasesRequest.newBuilder().addLeases(lease).build();
    return PlainCall.of(
        LeasesGrpc.getRenewMethod(), request, answer -> answer.getEndedCount() == 0);
  }
}
