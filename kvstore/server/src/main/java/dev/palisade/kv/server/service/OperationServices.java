package dev.palisade.kv.server.service;

import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.server.port.AccessGuard;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ConsoleHeader;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.server.port.OperationHeaders;
import dev.palisade.proto.kv.AccessGrpc;
import dev.palisade.proto.kv.FencesGrpc;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.LeasesGrpc;
import dev.palisade.proto.kv.LocksGrpc;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Operation.Builder;
import dev.palisade.proto.kv.QuotasGrpc;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.SessionsGrpc;
import dev.palisade.proto.kv.WatchesGrpc;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The services that the edge answers. A unary call is one operation, like those of a stream. */
public final class OperationServices {
  private final Edge edge;

  public OperationServices(Edge edge) {
    this.edge = edge;
  }

  public List<BindableService> all() {
    return List.of(
        this::kv,
        this::fences,
        this::leases,
        this::locks,
        this::sessions,
        this::access,
        this::quotas,
        this::watches);
  }

  private ServerServiceDefinition kv() {
    return ServerServiceDefinition.builder(KvGrpc.getServiceDescriptor())
        .addMethod(
            KvGrpc.getExecuteMethod(),
            ServerCalls.asyncBidiStreamingCall(
                results -> new GrpcStream.OfOperations(results, edge)))
        .addMethod(KvGrpc.getPutMethod(), unary(Builder::setPut, Result::getPut))
        .addMethod(KvGrpc.getGetMethod(), unary(Builder::setGet, Result::getGet))
        .addMethod(KvGrpc.getDeleteMethod(), unary(Builder::setDelete, Result::getDelete))
        .addMethod(KvGrpc.getRangeMethod(), unary(Builder::setRange, Result::getRange))
        .addMethod(KvGrpc.getTxnMethod(), unary(Builder::setTxn, Result::getTxn))
        .addMethod(KvGrpc.getCompactMethod(), unary(Builder::setCompact, Result::getCompact))
        .build();
  }

  private ServerServiceDefinition fences() {
    return ServerServiceDefinition.builder(FencesGrpc.getServiceDescriptor())
        .addMethod(FencesGrpc.getGrantMethod(), unary(Builder::setGrant, Result::getGrant))
        .addMethod(FencesGrpc.getReleaseMethod(), unary(Builder::setRelease, Result::getRelease))
        .addMethod(FencesGrpc.getCheckMethod(), unary(Builder::setCheck, Result::getCheck))
        .addMethod(
            FencesGrpc.getDeclareExternalMethod(),
            unary(Builder::setDeclareExternal, Result::getDeclareExternal))
        .addMethod(FencesGrpc.getProtectMethod(), unary(Builder::setProtect, Result::getProtect))
        .addMethod(
            FencesGrpc.getUnprotectMethod(), unary(Builder::setUnprotect, Result::getUnprotect))
        .addMethod(FencesGrpc.getListMethod(), unary(Builder::setListFences, Result::getListFences))
        .addMethod(
            FencesGrpc.getHistoryMethod(), unary(Builder::setFenceHistory, Result::getFenceHistory))
        .addMethod(
            FencesGrpc.getDeleteMethod(), unary(Builder::setDeleteFence, Result::getDeleteFence))
        .build();
  }

  private ServerServiceDefinition leases() {
    return ServerServiceDefinition.builder(LeasesGrpc.getServiceDescriptor())
        .addMethod(
            LeasesGrpc.getGrantMethod(), unary(Builder::setGrantLease, Result::getGrantLease))
        .addMethod(
            LeasesGrpc.getRenewMethod(), unary(Builder::setRenewLeases, Result::getRenewLeases))
        .addMethod(
            LeasesGrpc.getTimeToLiveMethod(),
            unary(Builder::setLeaseTimeToLive, Result::getLeaseTimeToLive))
        .addMethod(
            LeasesGrpc.getRevokeMethod(), unary(Builder::setRevokeLease, Result::getRevokeLease))
        .addMethod(LeasesGrpc.getListMethod(), unary(Builder::setListLeases, Result::getListLeases))
        .build();
  }

  private ServerServiceDefinition locks() {
    return ServerServiceDefinition.builder(LocksGrpc.getServiceDescriptor())
        .addMethod(LocksGrpc.getAcquireMethod(), unary(Builder::setAcquire, Result::getAcquire))
        .addMethod(LocksGrpc.getAwaitMethod(), unary(Builder::setAwait, Result::getAwait))
        .addMethod(LocksGrpc.getLeaveMethod(), unary(Builder::setLeave, Result::getLeave))
        .addMethod(LocksGrpc.getProclaimMethod(), unary(Builder::setProclaim, Result::getProclaim))
        .addMethod(LocksGrpc.getObserveMethod(), unary(Builder::setObserve, Result::getObserve))
        .addMethod(LocksGrpc.getListMethod(), unary(Builder::setListPlaces, Result::getListPlaces))
        .build();
  }

  private ServerServiceDefinition sessions() {
    return ServerServiceDefinition.builder(SessionsGrpc.getServiceDescriptor())
        .addMethod(
            SessionsGrpc.getOpenMethod(), unary(Builder::setOpenSession, Result::getOpenSession))
        .addMethod(
            SessionsGrpc.getKeepAliveMethod(), unary(Builder::setKeepAlive, Result::getKeepAlive))
        .addMethod(
            SessionsGrpc.getCloseMethod(), unary(Builder::setCloseSession, Result::getCloseSession))
        .build();
  }

  private ServerServiceDefinition access() {
    return ServerServiceDefinition.builder(AccessGrpc.getServiceDescriptor())
        .addMethod(
            AccessGrpc.getChangeMethod(), unary(Builder::setChangeAccess, Result::getChangeAccess))
        .addMethod(AccessGrpc.getListMethod(), unary(Builder::setListAccess, Result::getListAccess))
        .addMethod(AccessGrpc.getWhoMethod(), unary(Builder::setWho, Result::getWho))
        .addMethod(
            AccessGrpc.getEndHoldingsMethod(),
            unary(Builder::setEndHoldings, Result::getEndHoldings))
        .build();
  }

  private ServerServiceDefinition quotas() {
    return ServerServiceDefinition.builder(QuotasGrpc.getServiceDescriptor())
        .addMethod(QuotasGrpc.getSetMethod(), unary(Builder::setSetQuota, Result::getSetQuota))
        .addMethod(
            QuotasGrpc.getRemoveMethod(), unary(Builder::setRemoveQuota, Result::getRemoveQuota))
        .addMethod(QuotasGrpc.getListMethod(), unary(Builder::setListQuotas, Result::getListQuotas))
        .build();
  }

  private ServerServiceDefinition watches() {
    return ServerServiceDefinition.builder(WatchesGrpc.getServiceDescriptor())
        .addMethod(
            WatchesGrpc.getWatchMethod(),
            ServerCalls.asyncBidiStreamingCall(changes -> new GrpcStream.OfWatches(changes, edge)))
        .build();
  }

  private <Q, R> ServerCallHandler<Q, R> unary(
      BiFunction<Builder, Q, Builder> operation, Function<Result, R> response) {
    return ServerCalls.asyncUnaryCall(
        (request, caller) ->
            run(operation.apply(Operation.newBuilder(), request), caller, response));
  }

  /**
   * Runs one operation and answers the call with its result, or with its error as a status.
   *
   * @param response extracts the call's message from the result
   */
  private <T> void run(
      Operation.Builder operation, StreamObserver<T> observer, Function<Result, T> response) {
    ServerCallStreamObserver<T> caller = (ServerCallStreamObserver<T>) observer;
    ClientCall call =
        edge.call(
            ClientConnection.current(),
            AccessGuard.shown(),
            result -> answer(caller, result, response));
    caller.setOnCancelHandler(call::over);
    caller.setOnCloseHandler(call::over);
    OperationHeaders.copyTo(operation);
    Operation complete = operation.setTimeoutMillis(remainingMillis()).build();
    if (ConsoleHeader.marks(complete)) {
      call.runUncounted(complete);
    } else {
      call.run(complete);
    }
  }

  private static <T> void answer(
      ServerCallStreamObserver<T> caller, Result result, Function<Result, T> response) {
    if (result.hasError()) {
      caller.onError(ErrorStatus.of(result.getError()));
    } else {
      caller.onNext(response.apply(result));
      caller.onCompleted();
    }
  }

  /** The caller's deadline; 0 if it gave none, which means the default. */
  static int remainingMillis() {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return 0;
    }
    long millis = deadline.timeRemaining(TimeUnit.MILLISECONDS);
    return (int) Math.clamp(millis, 1, Integer.MAX_VALUE);
  }
}
