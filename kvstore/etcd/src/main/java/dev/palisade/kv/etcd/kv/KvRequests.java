package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.DeleteRangeResponse;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.LeaseTimeToLiveRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs etcd's requests about keys as steps of a call. An error ends the call; an answer goes to
 * {@code then}. Only for the thread that serves clients.
 */
public final class KvRequests {
  private final EtcdNode node;

  public KvRequests(EtcdNode node) {
    this.node = node;
  }

  /** Reads a range whose answer fits into one native result. */
  public void range(EtcdCall<?> call, RangeRequest request, Consumer<RangeResponse> then) {

    refusing(
        call,
        () -> {
          RequestChecks.check(request);
          if (FenceKeys.isFence(request.getKey())) {
            getFence(call, request, then);
            return;
          }
          call.run(
              operations(call.caller()).range(request),
              result -> then.accept(answerOf(request, result)));
        });
  }

  public void put(EtcdCall<?> call, PutRequest request, Consumer<PutResponse> then) {
    refusing(
        call,
        () -> {
          RequestChecks.check(request);
          if (FenceKeys.isFence(request.getKey())) {
            txn(
                call,
                only(RequestOp.newBuilder().setRequestPut(request)),
                taken ->
                    then.accept(PutResponse.newBuilder().setHeader(taken.getHeader()).build()));
            return;
          }
          call.attempt(
              operations(call.caller()).put(request),
              result -> {
                if (result.hasError()) {
                  refusePut(call, request, result.getError());
                  return;
                }
                var put =
                    result.hasPut() ? result.getPut() : result.getTxn().getResults(0).getPut();
                then.accept(KvAnswers.put(put).setHeader(node.header(put.getRevision())).build());
              });
        });
  }

  public void deleteRange(
      EtcdCall<?> call, DeleteRangeRequest request, Consumer<DeleteRangeResponse> then) {
    refusing(
        call,
        () -> {
          RequestChecks.check(request);
          if (FenceKeys.isFence(request.getKey())) {
            throw FenceRequests.deletionWithoutToken(request);
          }
          call.run(
              operations(call.caller()).deleteRange(request),
              result ->
                  then.accept(
                      KvAnswers.deleteRange(result.getDelete())
                          .setHeader(node.header(result.getDelete().getRevision()))
                          .build()));
        });
  }

  public void txn(EtcdCall<?> call, TxnRequest request, Consumer<TxnResponse> then) {
    Consumer<Result> answer = result -> then.accept(answerOf(request, result));
    refusing(call, () -> call.run(operationOf(call.caller(), request), answer));
  }

  /** Revokes a lease, which deletes its keys, if the caller's tokens are live. */
  public void revoke(EtcdCall<?> call, long lease, Consumer<Result> then) {
    refusing(call, () -> call.run(operations(call.caller()).revoke(lease), then));
  }

  /**
   * The operation for a transaction on stored keys, for those who run it themselves.
   *
   * @throws StatusRuntimeException if the request is invalid
   */
  public Operation.Builder operationOf(EtcdCaller caller, TxnRequest request) {
    RequestChecks.check(request, node.edge().limits().requests().maxTxnOps());
    return operations(caller).txn(request);
  }

  /** The operation for a transaction that etcd has checked, and that reads no past revision. */
  public static Operation operationOfLogged(TxnRequest request) {
    return new KvOperations(List.of(), 0, 0).txn(request).build();
  }

  /** The answer to a transaction whose operation had this result, which is no error. */
  public TxnResponse answerOf(TxnRequest request, Result result) {
    return KvAnswers.txn(request, result.getTxn())
        .setHeader(node.header(result.getTxn().getRevision()))
        .build();
  }

  /** Runs a first step; the refusal that it throws ends the call. */
  static void refusing(EtcdCall<?> call, Runnable step) {
    try {
      step.run();
    } catch (StatusRuntimeException refusal) {
      call.fail(refusal);
    }
  }

  KvOperations operations(EtcdCaller caller) {
    return new KvOperations(
        FenceKeys.guardsOf(caller.fences()),
        node.compactedRevision(),
        node.state().get().importedRevision());
  }

  /** It carries no tokens: a client whose token has ended may see who holds the fence now. */
  private void getFence(EtcdCall<?> call, RangeRequest request, Consumer<RangeResponse> then) {
    TxnRequest get = only(RequestOp.newBuilder().setRequestRange(request));
    call.run(
        new KvOperations(List.of(), 0, 0).txn(get),
        result -> {
          TxnResponse answer = answerOf(get, result);
          RangeResponse found = answer.getResponses(0).getResponseRange();
          then.accept(found.toBuilder().setHeader(answer.getHeader()).build());
        });
  }

  private static TxnRequest only(RequestOp.Builder operation) {
    return TxnRequest.newBuilder().addSuccess(operation).build();
  }

  private RangeResponse answerOf(RangeRequest request, Result result) {
    RangeShape shape = new RangeShape(request);
    return result.hasGet()
        ? shape
            .answer(result.getGet())
            .setHeader(node.header(result.getGet().getNewestRevision()))
            .build()
        : shape
            .answer(result.getRange())
            .setHeader(node.header(result.getRange().getNewestRevision()))
            .build();
  }

  /** Outside a transaction, etcd reports a missing lease before a missing key. */
  private static void refusePut(EtcdCall<?> call, PutRequest put, Error error) {
    if (error.getReason() != InvalidReason.NO_SUCH_KEY || put.getLease() == 0) {
      call.fail(error);
      return;
    }
    call.attempt(
        Operation.newBuilder()
            .setLeaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setLease(put.getLease())),
        lease ->
            call.fail(
                lease.hasError() || lease.getLeaseTimeToLive().hasState()
                    ? EtcdErrors.keyNotFound()
                    : EtcdErrors.leaseNotFound()));
  }
}
