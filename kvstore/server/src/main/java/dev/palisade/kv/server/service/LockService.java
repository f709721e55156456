package dev.palisade.kv.server.service;

import dev.palisade.proto.kv.AcquireRequest;
import dev.palisade.proto.kv.AcquireResponse;
import dev.palisade.proto.kv.AwaitRequest;
import dev.palisade.proto.kv.AwaitResponse;
import dev.palisade.proto.kv.LeaveRequest;
import dev.palisade.proto.kv.LeaveResponse;
import dev.palisade.proto.kv.ListPlacesRequest;
import dev.palisade.proto.kv.ListPlacesResponse;
import dev.palisade.proto.kv.LocksGrpc;
import dev.palisade.proto.kv.ObserveRequest;
import dev.palisade.proto.kv.ObserveResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProclaimRequest;
import dev.palisade.proto.kv.ProclaimResponse;
import dev.palisade.proto.kv.Result;
import io.grpc.stub.StreamObserver;

/** Locks, as unary calls. A holder releases a lock by leaving it, or by revoking its lease. */
public final class LockService extends LocksGrpc.LocksImplBase {
  private final UnaryCalls unary;

  public LockService(UnaryCalls unary) {
    this.unary = unary;
  }

  @Override
  public void acquire(AcquireRequest request, StreamObserver<AcquireResponse> observer) {
    unary.run(Operation.newBuilder().setAcquire(request), observer, Result::getAcquire);
  }

  @Override
  public void await(AwaitRequest request, StreamObserver<AwaitResponse> observer) {
    unary.run(Operation.newBuilder().setAwait(request), observer, Result::getAwait);
  }

  @Override
  public void leave(LeaveRequest request, StreamObserver<LeaveResponse> observer) {
    unary.run(Operation.newBuilder().setLeave(request), observer, Result::getLeave);
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> observer) {
    unary.run(Operation.newBuilder().setProclaim(request), observer, Result::getProclaim);
  }

  @Override
  public void observe(ObserveRequest request, StreamObserver<ObserveResponse> observer) {
    unary.run(Operation.newBuilder().setObserve(request), observer, Result::getObserve);
  }

  @Override
  public void list(ListPlacesRequest request, StreamObserver<ListPlacesResponse> observer) {
    unary.run(Operation.newBuilder().setListPlaces(request), observer, Result::getListPlaces);
  }
}
