package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.edge.read.LongAnswer;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.CompactionResponse;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.DeleteRangeResponse;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RangeStreamResponse;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** etcd's service KV. */
public final class EtcdKv extends KVGrpc.KVImplBase {
  private final EtcdNode node;
  private final KvRequests requests;

  public EtcdKv(EtcdNode node) {
    this.node = node;
    requests = new KvRequests(node);
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
    EtcdCall<RangeResponse> call = new EtcdCall<>(node, observer);
    requests.range(
        call, request, ofAnySize(call, false, (layout, outline) -> layout.of(request, outline)));
  }

  @Override
  public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
    new StreamedRange(node, observer).run(requests, request);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> observer) {
    EtcdCall<PutResponse> call = new EtcdCall<>(node, observer);
    requests.put(
        call, request, ofAnySize(call, true, (layout, outline) -> layout.of(request, outline)));
  }

  @Override
  public void deleteRange(
      DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
    EtcdCall<DeleteRangeResponse> call = new EtcdCall<>(node, observer);
    requests.deleteRange(
        call, request, ofAnySize(call, true, (layout, outline) -> layout.of(request, outline)));
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
    EtcdCall<TxnResponse> call = new EtcdCall<>(node, observer);
    requests.txn(
        call,
        request,
        ofAnySize(
            call, KvOperations.writes(request), (layout, outline) -> layout.of(request, outline)));
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
    EtcdCall<CompactionResponse> call = new EtcdCall<>(node, observer);
    KvRequests.refusing(
        call, () -> new Compactions(node, request.getPhysical()).run(call, request.getRevision()));
  }

  /** Lets the call's answer leave in pieces if it is long; returns what sends it either way. */
  private <R> Consumer<R> ofAnySize(
      EtcdCall<R> call, boolean writes, BiFunction<KvLayout, R, List<MessagePart>> layOut) {
    call.deferBeyond(node.edge().longAnswers().inlineBytes());
    return answer -> {
      LongAnswer rest = call.longAnswer();
      if (rest == null) {
        call.answer(answer);
      } else {
        MessageFromView.send(call, rest, layOut.apply(new KvLayout(rest, writes), answer), writes);
      }
    };
  }
}
