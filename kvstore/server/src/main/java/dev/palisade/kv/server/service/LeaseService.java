package dev.palisade.kv.server.service;

import dev.palisade.proto.kv.GrantLeaseRequest;
import dev.palisade.proto.kv.GrantLeaseResponse;
import dev.palisade.proto.kv.LeaseTimeToLiveRequest;
import dev.palisade.proto.kv.LeaseTimeToLiveResponse;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.ListLeasesRequest;
import dev.palisade.proto.kv.ListLeasesResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RenewLeasesRequest;
import dev.palisade.proto.kv.RenewLeasesResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.RevokeLeaseRequest;
import dev.palisade.proto.kv.RevokeLeaseResponse;
import io.grpc.stub.StreamObserver;

/** Leases, as unary calls. */
public final class LeaseService extends LeasesGrpc.LeasesImplBase {
  private final UnaryCalls unary;

  public LeaseService(UnaryCalls unary) {
    this.unary = unary;
  }

  @Override
  public void grant(GrantLeaseRequest request, StreamObserver<GrantLeaseResponse> observer) {
    unary.run(Operation.newBuilder().setGrantLease(request), observer, Result::getGrantLease);
  }

  @Override
  public void renew(RenewLeasesRequest request, StreamObserver<RenewLeasesResponse> observer) {
    unary.run(Operation.newBuilder().setRenewLeases(request), observer, Result::getRenewLeases);
  }

  @Override
  public void timeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> observer) {
    unary.run(
        Operation.newBuilder().setLeaseTimeToLive(request), observer, Result::getLeaseTimeToLive);
  }

  @Override
  public void revoke(RevokeLeaseRequest request, StreamObserver<RevokeLeaseResponse> observer) {
    unary.run(Operation.newBuilder().setRevokeLease(request), observer, Result::getRevokeLease);
  }

  @Override
  public void list(ListLeasesRequest request, StreamObserver<ListLeasesResponse> observer) {
    unary.run(Operation.newBuilder().setListLeases(request), observer, Result::getListLeases);
  }
}
