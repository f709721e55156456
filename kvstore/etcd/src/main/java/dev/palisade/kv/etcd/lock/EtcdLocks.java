package dev.palisade.kv.etcd.lock;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.LockResponse;
import dev.palisade.proto.etcd.UnlockRequest;
import dev.palisade.proto.etcd.UnlockResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;

/** The service Lock. It runs on the thread that serves clients. */
public final class EtcdLocks extends LockGrpc.LockImplBase {
  private final EtcdNode node;

  public EtcdLocks(EtcdNode node) {
    this.node = node;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> answer) {
    KeyQueue queue = new KeyQueue(request.getName());
    new Candidate<>(new WaitingCall<>(node, answer), queue, null, this::locked)
        .join(request.getLease());
  }

  private LockResponse locked(Candidate.Victory victory) {
    return LockResponse.newBuilder()
        .setHeader(node.header(victory.revision()))
        .setKey(victory.place().key())
        .build();
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> answer) {
    EtcdCall<UnlockResponse> call = new EtcdCall<>(node, answer);
    StatusRuntimeException refusal = LockErrors.ofWrite(request.getKey(), call.caller());
    if (refusal != null) {
      call.fail(refusal);
      return;
    }
    call.run(
        KeyQueue.withTokens(KeyQueue.remove(request.getKey()), call.caller()),
        result ->
            call.answer(
                UnlockResponse.newBuilder()
                    .setHeader(node.header(result.getTxn().getRevision()))
                    .build()));
  }
}
