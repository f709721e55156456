package dev.palisade.kv.server.service;

import dev.palisade.kv.edge.Edge;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.CompactResponse;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.DeleteResponse;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import io.grpc.stub.StreamObserver;

/** Keys and values: unary calls, and the stream of many operations. */
public final class KvService extends KvGrpc.KvImplBase {
  private final Edge edge;
  private final UnaryCalls unary;

  public KvService(Edge edge, UnaryCalls unary) {
    this.edge = edge;
    this.unary = unary;
  }

  @Override
  public StreamObserver<OperationBatch> execute(StreamObserver<ResultBatch> results) {
    return new GrpcStream(results, edge);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> observer) {
    unary.run(Operation.newBuilder().setPut(request), observer, Result::getPut);
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> observer) {
    unary.run(Operation.newBuilder().setGet(request), observer, Result::getGet);
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> observer) {
    unary.run(Operation.newBuilder().setDelete(request), observer, Result::getDelete);
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
    unary.run(Operation.newBuilder().setRange(request), observer, Result::getRange);
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
    unary.run(Operation.newBuilder().setTxn(request), observer, Result::getTxn);
  }

  @Override
  public void compact(CompactRequest request, StreamObserver<CompactResponse> observer) {
    unary.run(Operation.newBuilder().setCompact(request), observer, Result::getCompact);
  }
}
