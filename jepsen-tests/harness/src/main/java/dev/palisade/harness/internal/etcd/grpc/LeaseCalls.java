package dev.palisade.harness.internal.etcd.grpc;

import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrantResponse;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LeaseRevokeResponse;
import java.util.Map;

/** The calls on the latest lease of one client. Not thread-safe. */
final class LeaseCalls {
  static final String NOT_FOUND = "requested lease not found";

  private final Nodes nodes;
  private long id;

  LeaseCalls(Nodes nodes) {
    this.nodes = nodes;
  }

  /** 0 if the client has none, or was told that it has ended. */
  long id() {
    return id;
  }

  boolean grant(long ttlSeconds, Map<String, Object> fields) {
    LeaseGrantResponse answer =
        nodes.call(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build());
    id = answer.getID();
    fields.put("lease", id);
    fields.put("ttl", answer.getTTL());
    return true;
  }

  boolean renew(Map<String, Object> fields) {
    if (id == 0) {
      return false;
    }
    fields.put("lease", id);
    // A stream, which also answers a single request.
    long ttlSeconds =
        nodes
            .call(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(id).build())
            .getTTL();
    fields.put("ttl", ttlSeconds);
    if (ttlSeconds <= 0) {
      ended(fields);
    }
    return ttlSeconds > 0;
  }

  /** Keeps the id, so that the next call tests whether the store refuses it. */
  boolean revoke(Map<String, Object> fields) {
    if (id == 0) {
      return false;
    }
    fields.put("lease", id);
    LeaseRevokeResponse answer =
        nodes.call(
            LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id).build());
    fields.put("revision", answer.getHeader().getRevision());
    return true;
  }

  /** The store has answered a call by saying that the lease is gone. */
  void ended(Map<String, Object> fields) {
    fields.put("ended", true);
    id = 0;
  }
}
