package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RangeStreamResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One call of RangeStream. It reads the next piece once the client has taken the one before. */
final class StreamedRange {
  /** Only the end of its connection frees a piece that a client does not take. */
  private static final long MOST_SECONDS_FOR_A_PIECE = 60;

  private final EtcdNode node;
  private final ServerCallStreamObserver<RangeStreamResponse> client;
  private final EtcdCall<RangeStreamResponse> call;
  private @Nullable RangeContinuation pieces;

  /** Set while it waits for the client. */
  private Scheduler.@Nullable Timer patience;

  StreamedRange(EtcdNode node, StreamObserver<RangeStreamResponse> observer) {
    this.node = node;
    client = (ServerCallStreamObserver<RangeStreamResponse>) observer;
    call = new EtcdCall<>(node, observer);
    client.setOnReadyHandler(this::continueIfTaken);
    call.whenOver(this::stopWaiting);
  }

  void run(KvRequests requests, RangeRequest request) {
    KvRequests.refusing(
        call,
        () -> {
          RequestChecks.checkStreamed(request);
          if (!new RangeShape(request).comesInPieces()) {
            requests.range(call, request, this::send);
            return;
          }
          var whole = requests.operations(call.caller()).range(request);
          pieces = new RangeContinuation(node, call, request, whole.build(), Limits.RANGE_BYTES);
          pieces.next(this::send);
        });
  }

  private void send(RangeResponse piece) {
    RangeStreamResponse message = RangeStreamResponse.newBuilder().setRangeResponse(piece).build();
    if (piece.hasHeader()) {
      call.answer(message);
      return;
    }
    client.onNext(message);
    patience = node.clients().schedule(this::giveUp, MOST_SECONDS_FOR_A_PIECE, TimeUnit.SECONDS);
    continueIfTaken();
  }

  private void continueIfTaken() {
    if (patience != null && pieces != null && client.isReady()) {
      stopWaiting();
      pieces.next(this::send);
    }
  }

  private void stopWaiting() {
    if (patience != null) {
      patience.cancel();
      patience = null;
    }
  }

  private void giveUp() {
    call.caller()
        .connection()
        .close("it has not read a piece of a range for " + MOST_SECONDS_FOR_A_PIECE + " s");
  }
}
