package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.read.LongAnswer;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.JoinedFragments;
import dev.palisade.kv.etcd.call.LongMessageCall;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.keys.DeferredPairs;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RangeStreamResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/**
 * One call of RangeStream. It reads the next piece once the client has taken the one before.
 * Kubernetes fails at an empty piece that is not the last, and reads nothing after the piece that
 * fills its page.
 */
final class StreamedRange {

  private final EtcdNode node;
  private final LongMessageCall<?, ?> out = LongMessageCall.current();
  private final EtcdCall<RangeStreamResponse> call;
  private Runnable readPiece = () -> {};

  StreamedRange(EtcdNode node, StreamObserver<RangeStreamResponse> observer) {
    this.node = node;

    call = new EtcdCall<>(node, observer);
  }

  void run(KvRequests requests, RangeRequest request) {
    KvRequests.refusing(
        call,
        () -> {
          RequestChecks.checkStreamed(request);
          call.deferBeyond(Math.min(Limits.RANGE_BYTES, node.edge().longAnswers().inlineBytes()));
          requests.range(call, request, this::begin);
        });
  }

  private void begin(RangeResponse answer) {
    LongAnswer rest = call.longAnswer();
    if (rest == null) {
      call.answer(messageOf(answer));
      return;
    }
    DeferredPairs pairs = rest.pairs(rest.sources().getFirst());
    readPiece =
        () ->
            rest.step(
                _ -> pieceOf(pairs, answer),
                RangeResponse::getSerializedSize,
                this::send,
                why -> call.fail(EtcdErrors.own(Status.UNAVAILABLE, why)));
    readPiece.run();
  }

  /** Only the last has a header, the count and {@code more}; all of them merged are the answer. */
  private static RangeResponse pieceOf(DeferredPairs pairs, RangeResponse outline) {
    RangeResponse.Builder piece = RangeResponse.newBuilder();
    pairs.read().forEach(pair -> piece.addKvs(EtcdPairs.ofStored(pair)));
    if (pairs.hasEnded()) {
      piece.setHeader(outline.getHeader()).setMore(pairs.hasMore()).setCount(pairs.count());
    }
    return piece.build();
  }

  /** Each piece is a long message, so a client that stalls loses only this call. */
  private void send(RangeResponse piece) {
    if (piece.getKvsCount() == 0 && !piece.hasHeader()) {
      readPiece.run();
      return;
    }
    ByteString bytes = messageOf(piece).toByteString();
    out.send(
        new JoinedFragments(bytes, 0, () -> {}), piece.hasHeader() ? call::complete : readPiece);
  }

  private static RangeStreamResponse messageOf(RangeResponse piece) {
    return RangeStreamResponse.newBuilder().setRangeResponse(piece).build();
  }
}
