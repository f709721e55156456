package dev.palisade.kv.etcd.watch;

import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** The service Watch. It runs on the thread that serves clients. */
public final class EtcdWatches extends WatchGrpc.WatchImplBase {

  private final EtcdNode node;
  private final long progressMillis;
  private final SharedEvents events;

  /** Tells the revision this often to quiet watches that ask for it. */
  public EtcdWatches(EtcdNode node, long progressMillis) {
    this.progressMillis = progressMillis;
    this.node = node;
    events = new SharedEvents(node.clients());
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
    EtcdWatchStream stream =
        new EtcdWatchStream(
            node, (ServerCallStreamObserver<WatchResponse>) responses, events, progressMillis);
    stream.begin();
    return stream;
  }
}
