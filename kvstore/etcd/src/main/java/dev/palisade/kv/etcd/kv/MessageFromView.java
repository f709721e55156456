package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.read.LongAnswer;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.LongMessage;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.Invariant;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An answer that is first measured, because gRPC sends its length ahead, and then produced as the
 * client reads. Both happen on one view, so they agree.
 */
public final class MessageFromView implements LongMessage {
  private final EtcdCall<?> call;
  private final LongAnswer answer;
  private final List<MessagePart> parts;
  private final boolean isOfWrite;
  private @Nullable StatusRuntimeException refusal;
  private long length;
  private int measuredParts;
  private int readParts;
  private long readOfPart;

  // Only for the thread that serves clients.
  private @Nullable Receiver receiver;
  private @Nullable ByteString ahead;
  private boolean isReading;
  private long passedBytes;

  private MessageFromView(
      EtcdCall<?> call, LongAnswer answer, List<MessagePart> parts, boolean isOfWrite) {
    this.call = call;
    this.answer = answer;
    this.parts = parts;
    this.isOfWrite = isOfWrite;
  }

  /** Ends the call with the message of these parts, of which there is at least one. */
  public static void send(
      EtcdCall<?> call, LongAnswer answer, List<MessagePart> parts, boolean isOfWrite) {
    MessageFromView message = new MessageFromView(call, answer, parts, isOfWrite);
    answer.repeat(message::measure, message::measured, why -> call.fail(message.errorOf(why)));
  }

  /**
   * The same on a linearizable view, which an empty transaction gets.
   *
   * @param layOut gets the size of a piece
   */
  public static void sendFromCurrentView(EtcdCall<?> call, IntFunction<List<MessagePart>> layOut) {
    Operation.Builder read = Operation.newBuilder();
    read.getTxnBuilder().setWhole(true).setRead(Consistency.LINEARIZABLE);
    call.deferBeyond(Deferral.ALWAYS);
    call.run(
        read,
        _ -> {
          LongAnswer answer = Objects.requireNonNull(call.longAnswer());
          send(call, answer, layOut.apply(answer.pieceBytes()), false);
        });
  }

  @Override
  public int length() {
    return Math.toIntExact(length);
  }

  @Override
  public void pull(Receiver next) {
    receiver = next;
    ByteString piece = ahead;
    ahead = null;
    if (piece != null) {
      pass(piece, next);
    } else if (!isReading) {
      readNext(next);
    }
  }

  private void readNext(Receiver last) {
    isReading = true;
    answer.step(this::read, ByteString::size, this::wasRead, why -> last.fail(errorOf(why)));
  }

  private void wasRead(ByteString piece) {
    isReading = false;
    if (receiver == null) {
      ahead = piece;
    } else {
      pass(piece, receiver);
    }
  }

  /** The next piece is read while this one is written. */
  private void pass(ByteString piece, Receiver to) {
    receiver = null;
    passedBytes += piece.size();
    if (passedBytes < length && answer.mayReadAhead(piece.size())) {
      readNext(to);
    }
    to.piece(piece);
  }

  @Override
  public void close() {
    call.release();
  }

  private boolean measure(StateView view) {
    MessagePart part = parts.get(measuredParts);
    long before = part.foundBytes();
    try {
      measuredParts += part.measure(view) ? 1 : 0;
    } catch (StatusRuntimeException refused) {
      refusal = refused;
    }
    length += part.foundBytes() - before;
    if (measuredParts == parts.size()) {
      length = MessagePart.lengthOf(parts);
    }
    if (length > MOST_BYTES) {
      refusal =
          EtcdErrors.own(
              Status.INVALID_ARGUMENT,
              "the answer exceeds %,d bytes, the most that gRPC allows; read a range in pages with a limit, or with RangeStream"
                  .formatted(MOST_BYTES));
    }
    return refusal != null || measuredParts == parts.size();
  }

  private void measured() {
    if (refusal == null) {
      call.answerInPieces(this);
    } else {
      call.fail(refusal);
      call.release();
    }
  }

  private ByteString read(StateView view) {
    while (readOfPart == parts.get(readParts).length()) {
      readParts++;
      readOfPart = 0;
    }
    MessagePart part = parts.get(readParts);
    ByteString piece = part.read(view);
    readOfPart += piece.size();
    Invariant.check(
        readOfPart <= part.length(),
        "a part has the size that was measured: read %d of %d",
        readOfPart,
        part.length());
    return piece;
  }

  private StatusRuntimeException errorOf(String why) {
    return isOfWrite
        ? EtcdErrors.own(Status.UNKNOWN, "the request was applied, but its answer is lost: " + why)
        : EtcdErrors.own(Status.UNAVAILABLE, why);
  }
}
