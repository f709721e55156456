package dev.palisade.kv.etcd.lease;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.kv.KvRequests;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrantResponse;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseKeepAliveResponse;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.LeaseLeasesResponse;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LeaseRevokeResponse;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.LeaseTimeToLiveResponse;
import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.LeaseState;
import dev.palisade.proto.kv.ListLeasesRequest;
import dev.palisade.proto.kv.ListLeasesResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RevokeLeaseResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** etcd's service Lease. */
public final class EtcdLeases extends LeaseGrpc.LeaseImplBase {
  /** What etcd raises a shorter time to, with its default election timeout. */
  public static final long LEAST_SECONDS = 2;

  public static final long MOST_SECONDS = 9_000_000_000L;
  private static final long MILLIS_PER_SECOND = 1_000;

  /** The time to live of a lease that does not exist. */
  private static final long GONE = -1;

  private final EtcdNode node;

  public EtcdLeases(EtcdNode node) {
    this.node = node;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
    EtcdCall<LeaseGrantResponse> call = new EtcdCall<>(node, observer);
    if (request.getTTL() > MOST_SECONDS) {
      call.fail(EtcdErrors.known(Status.OUT_OF_RANGE, "too large lease TTL"));
      return;
    }
    long seconds = Math.max(LEAST_SECONDS, request.getTTL());
    GrantLeaseRequest.Builder grant =
        GrantLeaseRequest.newBuilder()
            .setLease(request.getID())
            .setTtlMillis(seconds * MILLIS_PER_SECOND);
    call.run(
        Operation.newBuilder().setGrantLease(grant),
        result ->
            call.answer(
                LeaseGrantResponse.newBuilder()
                    .setHeader(node.header())
                    .setID(result.getGrantLease().getLease())
                    .setTTL(seconds)
                    .build()));
  }

  @Override
  public void leaseRevoke(
      LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> observer) {
    EtcdCall<LeaseRevokeResponse> call = new EtcdCall<>(node, observer);
    if (request.getID() == 0) {
      call.fail(EtcdErrors.leaseNotFound());
      return;
    }
    new KvRequests(node)
        .revoke(
            call,
            request.getID(),
            result -> {
              RevokeLeaseResponse revoked = result.getRevokeLease();
              if (revoked.getExisted()) {
                call.answer(
                    LeaseRevokeResponse.newBuilder()
                        .setHeader(node.header(revoked.getRevision()))
                        .build());
              } else {
                call.fail(EtcdErrors.leaseNotFound());
              }
            });
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> observer) {
    return KeepAliveStream.open(node, observer);
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> observer) {
    EtcdCall<LeaseTimeToLiveResponse> call = new EtcdCall<>(node, observer);
    Operation.Builder operation = Operation.newBuilder();
    operation.getLeaseTimeToLiveBuilder().setLease(request.getID()).setWithKeys(request.getKeys());
    call.run(
        operation,
        result -> {
          var found = result.getLeaseTimeToLive();
          LeaseTimeToLiveResponse.Builder answer =
              LeaseTimeToLiveResponse.newBuilder()
                  .setHeader(node.header())
                  .setID(request.getID())
                  .setTTL(GONE);
          if (found.hasState()) {
            answer
                .setTTL(remainingSeconds(found.getState()))
                .setGrantedTTL(secondsOf(found.getState().getTtlMillis()));
          }
          if (found.getMore()) {
            LeaseKeys.send(node, call, answer.build());
          } else {
            call.answer(answer.addAllKeys(found.getKeysList()).build());
          }
        });
  }

  @Override
  public void leaseLeases(
      LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> observer) {
    EtcdCall<LeaseLeasesResponse> call = new EtcdCall<>(node, observer);
    call.run(
        Operation.newBuilder().setListLeases(ListLeasesRequest.getDefaultInstance()),
        result -> {
          ListLeasesResponse page = result.getListLeases();
          if (page.getMore()) {
            LeaseList.send(node, call);
          } else {
            List<Long> ids = page.getLeasesList().stream().map(LeaseState::getLease).toList();
            call.answer(LeaseList.messageOf(ids).setHeader(node.header()).build());
          }
        });
  }

  /** Rounds up, because a native lease may be shorter than a second. */
  static long secondsOf(long millis) {
    return Math.ceilDiv(millis, MILLIS_PER_SECOND);
  }

  /** Rounds down as etcd does, except for a native lease that it could not have. */
  private static long remainingSeconds(LeaseState lease) {
    long millis = Math.min(lease.getRemainingMillis(), lease.getTtlMillis());
    return lease.getTtlMillis() < LEAST_SECONDS * MILLIS_PER_SECOND
        ? secondsOf(millis)
        : millis / MILLIS_PER_SECOND;
  }
}
