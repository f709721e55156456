package dev.palisade.kv.server.service;

import dev.palisade.proto.kv.AccessGrpc;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.ChangeAccessResponse;
import dev.palisade.proto.kv.EndHoldingsRequest;
import dev.palisade.proto.kv.EndHoldingsResponse;
import dev.palisade.proto.kv.ListAccessRequest;
import dev.palisade.proto.kv.ListAccessResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.WhoRequest;
import dev.palisade.proto.kv.WhoResponse;
import io.grpc.stub.StreamObserver;

/** Roles and principals, as unary calls. */
public final class AccessService extends AccessGrpc.AccessImplBase {
  private final UnaryCalls unary;

  public AccessService(UnaryCalls unary) {
    this.unary = unary;
  }

  @Override
  public void change(ChangeAccessRequest request, StreamObserver<ChangeAccessResponse> observer) {
    unary.run(Operation.newBuilder().setChangeAccess(request), observer, Result::getChangeAccess);
  }

  @Override
  public void list(ListAccessRequest request, StreamObserver<ListAccessResponse> observer) {
    unary.run(Operation.newBuilder().setListAccess(request), observer, Result::getListAccess);
  }

  @Override
  public void who(WhoRequest request, StreamObserver<WhoResponse> observer) {
    unary.run(Operation.newBuilder().setWho(request), observer, Result::getWho);
  }

  @Override
  public void endHoldings(
      EndHoldingsRequest request, StreamObserver<EndHoldingsResponse> observer) {
    unary.run(Operation.newBuilder().setEndHoldings(request), observer, Result::getEndHoldings);
  }
}
