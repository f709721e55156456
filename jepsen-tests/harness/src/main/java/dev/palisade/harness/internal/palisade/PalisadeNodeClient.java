package dev.palisade.harness.internal.palisade;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Status;
import dev.palisade.harness.client.NodeClient;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.FencesGrpc;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PutRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.AbstractStub;
import java.util.concurrent.TimeUnit;

/** Calls one node over plain gRPC, because Palisade's client would leave it for the new leader. */
record PalisadeNodeClient(ManagedChannel channel) implements NodeClient {
  @Override
  public void put(String key) {
    prepared(KvGrpc.newBlockingStub(channel)).put(putOf(key).build());
  }

  @Override
  public boolean exists(String key) {
    return prepared(KvGrpc.newBlockingStub(channel))
        .get(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
        .hasKv();
  }

  @Override
  public long grant(String fence) {
    return prepared(FencesGrpc.newBlockingStub(channel))
        .grant(GrantRequest.newBuilder().setFence(fence).build())
        .getToken();
  }

  @Override
  public boolean putFenced(String key, String fence, long token)
      throws InvalidProtocolBufferException {
    try {
      prepared(KvGrpc.newBlockingStub(channel))
          .put(putOf(key).addGuards(Guard.newBuilder().setFence(fence).setToken(token)).build());
      return true;
    } catch (StatusRuntimeException e) {
      if (StatusProto.fromThrowable(e) instanceof Status status && isFenced(status)) {
        return false;
      }
      throw e;
    }
  }

  private static boolean isFenced(Status status) throws InvalidProtocolBufferException {
    return status.getDetailsCount() > 0
        && status.getDetails(0).unpack(dev.palisade.proto.kv.Error.class).getCode()
            == ErrorCode.FENCED;
  }

  private static PutRequest.Builder putOf(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  private <S extends AbstractStub<S>> S prepared(S stub) {
    channel.resetConnectBackoff(); // The node may just have started again.
    return stub.withDeadlineAfter(PalisadeClients.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
