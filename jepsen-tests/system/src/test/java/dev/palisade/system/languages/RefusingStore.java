package dev.palisade.system.languages;

import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrantResponse;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.etcd.ResponseOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Enough of etcd's API to give everybody a lock, and to fail a put in a way that a test picks. */
final class RefusingStore implements AutoCloseable {
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setRevision(2).build();

  private final Queue<StatusRuntimeException> failures = new ConcurrentLinkedQueue<>();
  private final Server server;

  RefusingStore() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Keys())
            .addService(new Leases())
            .build()
            .start();
  }

  List<String> addresses() {
    return List.of("127.0.0.1:" + server.getPort());
  }

  /** Whether it is that of a waiter's key, or in a write. The put after it succeeds. */
  void failNextPut(StatusRuntimeException failure) {
    failures.add(failure);
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private <T> void put(StreamObserver<T> client, T answer) {
    StatusRuntimeException failure = failures.poll();
    if (failure == null) {
      answer(client, answer);
    } else {
      client.onError(failure);
    }
  }

  private static <T> void answer(StreamObserver<T> client, T answer) {
    client.onNext(answer);
    client.onCompleted();
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
      RefusingStore.this.put(client, PutResponse.newBuilder().setHeader(HEADER).build());
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
      ResponseOp noKeys =
          ResponseOp.newBuilder().setResponseRange(RangeResponse.getDefaultInstance()).build();
      TxnResponse proven =
          TxnResponse.newBuilder()
              .setHeader(HEADER)
              .setSucceeded(true)
              .addAllResponses(List.of(noKeys, noKeys))
              .build();
      if (request.getSuccessList().stream().anyMatch(RequestOp::hasRequestPut)) {
        RefusingStore.this.put(client, proven);
      } else {
        answer(client, proven);
      }
    }
  }

  private static final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> client) {
      answer(client, LeaseGrantResponse.newBuilder().setID(1).setTTL(request.getTTL()).build());
    }
  }
}
