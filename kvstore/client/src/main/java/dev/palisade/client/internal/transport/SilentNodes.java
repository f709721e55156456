package dev.palisade.client.internal.transport;

import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;

/**
 * Tells a frozen node from a quiet stream, sooner than gRPC's pings may: it asks the node for its
 * status. All nodes may be slow, so each verdict doubles the patience for a while. Only the loop's
 * thread uses it.
 */
final class SilentNodes {
  private static final long QUIET_NANOS = 1_500_000_000;
  private static final long FIRST_PATIENCE_NANOS = 1_500_000_000;
  private static final long LONGEST_PATIENCE_NANOS = 24_000_000_000L;

  private final Loop loop;
  private long patienceNanos = FIRST_PATIENCE_NANOS;
  private long lastVerdictNanos;

  SilentNodes(Loop loop) {
    this.loop = loop;
  }

  /** The stream of one node. */
  final class Stream {
    private final ManagedChannel channel;
    private final Runnable onSilence;
    private long heardNanos = loop.nanoTime();
    private boolean isOver;

    Stream(ManagedChannel channel, Runnable onSilence) {
      this.channel = channel;
      this.onSilence = onSilence;
    }

    void heard() {
      heardNanos = loop.nanoTime();
    }

    void end() {
      isOver = true;
    }

    private void look() {
      long quietNanos = loop.nanoTime() - heardNanos;
      if (!isOver && quietNanos < QUIET_NANOS) {
        loop.schedule(this::look, QUIET_NANOS - quietNanos);
      } else if (!isOver) {
        ask();
      }
    }

    private void ask() {
      long askedNanos = loop.nanoTime();
      if (askedNanos - lastVerdictNanos > 2 * LONGEST_PATIENCE_NANOS) {
        patienceNanos = FIRST_PATIENCE_NANOS;
      }
      NodeGrpc.newStub(channel)
          .withDeadlineAfter(patienceNanos, TimeUnit.NANOSECONDS)
          .status(
              GrpcStreams.BRIEF_STATUS,
              new StreamObserver<>() {
                @Override
                public void onNext(StatusResponse status) {}

                @Override
                public void onError(Throwable failure) {
                  Status.Code code = Status.fromThrowable(failure).getCode();
                  loop.run(() -> judge(askedNanos, code == Status.Code.DEADLINE_EXCEEDED));
                }

                @Override
                public void onCompleted() {
                  loop.run(() -> judge(askedNanos, false));
                }
              });
    }

    private void judge(long askedNanos, boolean isUnanswered) {
      if (!isOver && isUnanswered && heardNanos - askedNanos < 0) {
        patienceNanos = Math.min(2 * patienceNanos, LONGEST_PATIENCE_NANOS);
        lastVerdictNanos = loop.nanoTime();
        onSilence.run();
      } else {
        heard();
        look();
      }
    }
  }

  /** Runs an action once if the node of this stream falls silent. */
  Stream watch(ManagedChannel channel, Runnable onSilence) {
    Stream stream = new Stream(channel, onSilence);
    stream.look();
    return stream;
  }
}
