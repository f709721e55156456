package dev.palisade.cli.sweep;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.palisade.proto.etcd.CampaignRequest;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseKeepAliveResponse;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.SnapshotRequest;
import dev.palisade.proto.etcd.SnapshotResponse;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Palisade or etcd, through etcd's API. */
record EtcdApiStore(Calls calls) implements Store {
  /** Carries the messages, to each node in turn. */
  interface Calls extends AutoCloseable {
    <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request)
        throws Exception;

    /** Sends the only request of a stream. */
    <Q extends Message, R extends Message> Answers<R> open(MethodDescriptor<Q, R> method, Q request)
        throws Exception;

    @Override
    void close();
  }

  /** The answers of a stream. */
  interface Answers<R> extends AutoCloseable {
    /** Empty at the end. */
    Optional<R> next() throws Exception;

    @Override
    void close();
  }

  @Override
  public void put(String key, String value) throws Exception {
    calls.call(KVGrpc.getPutMethod(), putOf(key, value));
  }

  private static PutRequest putOf(String key, String value) {
    return PutRequest.newBuilder().setKey(copyFromUtf8(key)).setValue(copyFromUtf8(value)).build();
  }

  @Override
  public String get(String key) throws Exception {
    RangeRequest get = RangeRequest.newBuilder().setKey(copyFromUtf8(key)).build();
    return calls.call(KVGrpc.getRangeMethod(), get).getKvs(0).getValue().toStringUtf8();
  }

  @Override
  public long txn(Map<String, String> pairs) throws Exception {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addCompareBuilder().setKey(copyFromUtf8("absent")).setVersion(0);
    pairs.forEach((key, value) -> txn.addSuccessBuilder().setRequestPut(putOf(key, value)));
    return calls.call(KVGrpc.getTxnMethod(), txn.build()).getHeader().getRevision();
  }

  @Override
  public long range(String prefix) throws Exception {
    RangeRequest range =
        RangeRequest.newBuilder().setKey(copyFromUtf8(prefix)).setRangeEnd(endOf(prefix)).build();
    return calls.call(KVGrpc.getRangeMethod(), range).getKvsCount();
  }

  /** Only digits follow a prefix. */
  private static ByteString endOf(String prefix) {
    return copyFromUtf8(prefix + "~");
  }

  @Override
  public void delete(String prefix) throws Exception {
    DeleteRangeRequest.Builder delete =
        DeleteRangeRequest.newBuilder().setKey(copyFromUtf8(prefix)).setRangeEnd(endOf(prefix));
    calls.call(KVGrpc.getDeleteRangeMethod(), delete.build());
  }

  @Override
  public Events watch(String prefix, long fromRevision) throws Exception {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(copyFromUtf8(prefix))
        .setRangeEnd(endOf(prefix))
        .setStartRevision(fromRevision);
    Answers<WatchResponse> answers = calls.open(WatchGrpc.getWatchMethod(), request.build());
    return new Events() {
      @Override
      public void await(int changes) throws Exception {
        int seen = 0;
        while (seen < changes) {
          WatchResponse answer = answers.next().orElseThrow();
          if (answer.getCanceled()) {
            throw new IOException("the store ended a watch: " + answer.getCancelReason());
          }
          seen += answer.getEventsCount();
        }
      }

      @Override
      public void close() {
        answers.close();
      }
    };
  }

  @Override
  public void lease() throws Exception {
    long lease = grant();
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    try (Answers<LeaseKeepAliveResponse> answers =
        calls.open(LeaseGrpc.getLeaseKeepAliveMethod(), renewal)) {
      if (answers.next().orElseThrow().getTTL() <= 0) {
        throw new IOException("a new lease has ended");
      }
    }
    revoke(lease);
  }

  /** Nobody renews it, so it outlasts a turn. */
  private long grant() throws Exception {
    LeaseGrantRequest grant =
        LeaseGrantRequest.newBuilder().setTTL(Sweep.PATIENCE.toSeconds()).build();
    return calls.call(LeaseGrpc.getLeaseGrantMethod(), grant).getID();
  }

  private void revoke(long lease) throws Exception {
    calls.call(
        LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  /** The end of the lease releases the lock. */
  @Override
  public void lock(Lock kind, String name) throws Exception {
    if (kind != Lock.ETCD) {
      throw new Missing();
    }
    long lease = grant();
    calls.call(
        LockGrpc.getLockMethod(),
        LockRequest.newBuilder().setName(copyFromUtf8(name)).setLease(lease).build());
    revoke(lease);
  }

  @Override
  public void lead(String election) throws Exception {
    long lease = grant();
    calls.call(
        ElectionGrpc.getCampaignMethod(),
        CampaignRequest.newBuilder().setName(copyFromUtf8(election)).setLease(lease).build());
    revoke(lease);
  }

  @Override
  public void backUp(Path file) throws Exception {
    try (Answers<SnapshotResponse> parts =
            calls.open(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
        OutputStream out = Files.newOutputStream(file)) {
      for (var part = parts.next(); part.isPresent(); part = parts.next()) {
        part.get().getBlob().writeTo(out);
      }
    }
  }

  @Override
  public void close() {
    calls.close();
  }
}
