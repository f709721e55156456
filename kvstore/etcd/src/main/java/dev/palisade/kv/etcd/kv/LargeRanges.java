package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.edge.admission.AnswerMemory;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.RangeResponse;
import io.grpc.Status;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers ranges that may be too long for one native result. Only for the thread that serves
 * clients.
 *
 * <p>Nobody knows the size of an answer in advance, and two that grew together could wait for each
 * other. So they take turns. A complete answer counts in the {@link AnswerMemory} like any other;
 * one that does not fit there keeps its turn until its client has read it.
 */
final class LargeRanges {
  /** Even the smallest node sends an answer of this size. */
  private static final long LEAST_LIMIT_BYTES = 64 << 20;

  /** The length of a message is an int. */
  private static final long MOST_LIMIT_BYTES = 1 << 30;

  /** After this long, an unread answer must make way for one that waits for its turn. */
  private static final long SECONDS_TO_READ = 15;

  /** The pieces of a client that reads no other answers either find no room. */
  private static final long SECONDS_TO_GROW = 60;

  private final EtcdNode node;
  private final AnswerMemory memory;
  private final long mostBytes;

  /** The first one has the turn, and the others hold nothing. */
  private final SequencedSet<Answer> turns = new LinkedHashSet<>();

  LargeRanges(EtcdNode node) {
    this.node = node;
    memory = node.edge().answerMemory();
    mostBytes = Math.clamp(memory.share().limit(), LEAST_LIMIT_BYTES, MOST_LIMIT_BYTES);
  }

  static void send(EtcdCall<InputStream> call, RangeResponse answer) {
    call.answer(KVGrpc.getRangeMethod().streamResponse(answer));
  }

  /**
   * An answer of one piece needs no turn. One that must wait for its turn reads that piece again.
   */
  void answer(EtcdCall<InputStream> call, Supplier<RangeContinuation> fromStart) {
    RangeContinuation pieces = fromStart.get();
    pieces.next(
        first -> {
          if (first.hasHeader()) {
            send(call, first);
            return;
          }
          boolean isFree = turns.isEmpty();
          Answer answer = new Answer(call, isFree ? pieces : fromStart.get());
          call.whenOver(answer::over);
          turns.add(answer);
          if (isFree) {
            answer.limitTurn();
            answer.add(first);
          } else {
            call.release();
          }
        });
  }

  private final class Answer {
    private final EtcdCall<InputStream> call;
    private final Connection connection;
    private final RangeContinuation pieces;
    private final SerializedAnswer serialized = new SerializedAnswer();
    private long heldBytes;
    private Scheduler.@Nullable Timer timer;

    Answer(EtcdCall<InputStream> call, RangeContinuation pieces) {
      this.call = call;
      this.pieces = pieces;
      connection = call.caller().connection();
    }

    void limitTurn() {
      after(SECONDS_TO_GROW, this::endSlowTurn);
    }

    void add(RangeResponse piece) {
      long bytes = (long) serialized.available() + piece.getSerializedSize();
      if (bytes > mostBytes) {
        giveUp(
            Status.INVALID_ARGUMENT,
            "the answer to this range exceeds %,d bytes; read it in pages with a limit, or with RangeStream"
                .formatted(mostBytes));
        return;
      }
      try {
        serialized.add(piece);
      } catch (OutOfMemoryError direct) { // Without heap, the process ends.
        giveUp(Status.UNAVAILABLE, "this node's memory for the network is used up; try again");
        return;
      }
      if (piece.hasHeader()) {
        complete(bytes);
      } else {
        readPiece();
      }
    }

    private void readPiece() {
      pieces.next(this::add);
    }

    private void complete(long bytes) {
      if (connection.heldBytes() + bytes < memory.shareBytes()
          && memory.hasRoom(connection, false)) {
        heldBytes = bytes;
        memory.hold(connection, bytes);
        leaveTurns();
      } else {
        after(SECONDS_TO_READ, () -> makeWay(bytes));
      }
      call.answer(serialized);
    }

    private void makeWay(long bytes) {
      if (turns.size() == 1) {
        after(1, () -> makeWay(bytes));
        return;
      }
      connection.close(
          "it has not read an answer of %,d bytes within %d s, and another needs the room"
              .formatted(bytes, SECONDS_TO_READ));
    }

    private void endSlowTurn() {
      giveUp(
          Status.UNAVAILABLE,
          "this range could not be read within %d s; read it in pages with a limit"
              .formatted(SECONDS_TO_GROW));
    }

    private void giveUp(Status status, String why) {
      call.fail(EtcdErrors.own(status, why));
      call.release();
      over();
    }

    private void after(long seconds, Runnable work) {
      stopTimer();
      timer = node.clients().schedule(work, seconds, TimeUnit.SECONDS);
    }

    private void stopTimer() {
      if (timer != null) {
        timer.cancel();
      }
    }

    private void leaveTurns() {
      stopTimer();
      boolean hadTurn = !turns.isEmpty() && turns.getFirst().equals(this);
      turns.remove(this);
      if (hadTurn && !turns.isEmpty()) {
        turns.getFirst().limitTurn();
        turns.getFirst().readPiece();
      }
    }

    void over() {
      serialized.close();
      memory.release(connection, heldBytes);
      heldBytes = 0;
      leaveTurns();
    }
  }
}
