package dev.palisade.kv.server.service;

import dev.palisade.proto.kv.ListQuotasRequest;
import dev.palisade.proto.kv.ListQuotasResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.QuotasGrpc;
import dev.palisade.proto.kv.RemoveQuotaRequest;
import dev.palisade.proto.kv.RemoveQuotaResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.SetQuotaRequest;
import dev.palisade.proto.kv.SetQuotaResponse;
import io.grpc.stub.StreamObserver;

/** Quotas of prefixes, as unary calls. */
public final class QuotaService extends QuotasGrpc.QuotasImplBase {
  private final UnaryCalls unary;

  public QuotaService(UnaryCalls unary) {
    this.unary = unary;
  }

  @Override
  public void set(SetQuotaRequest request, StreamObserver<SetQuotaResponse> observer) {
    unary.run(Operation.newBuilder().setSetQuota(request), observer, Result::getSetQuota);
  }

  @Override
  public void remove(RemoveQuotaRequest request, StreamObserver<RemoveQuotaResponse> observer) {
    unary.run(Operation.newBuilder().setRemoveQuota(request), observer, Result::getRemoveQuota);
  }

  @Override
  public void list(ListQuotasRequest request, StreamObserver<ListQuotasResponse> observer) {
    unary.run(Operation.newBuilder().setListQuotas(request), observer, Result::getListQuotas);
  }
}
