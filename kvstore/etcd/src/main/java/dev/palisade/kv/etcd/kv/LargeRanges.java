package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.kv.Operation;
import io.grpc.Status;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Answers the ranges that are too long for one native result. They share one budget, from their
 * first piece until the client has read the last. Only for the thread that serves clients.
 *
 * <p>Nobody knows the size of an answer in advance. So only one grows at a time, and it waits only
 * for those that are being sent: two that grew together could wait for each other.
 */
final class LargeRanges {
  private static final long LEAST_BUDGET_BYTES = 64 << 20;

  /** The length of a message is an int. */
  private static final long MOST_BUDGET_BYTES = 1 << 30;

  /** After this long, an unread answer must make way for one that needs its room. */
  private static final long SECONDS_TO_READ = 15;

  /** The pieces of a client that reads no other answers either find no room. */
  private static final long SECONDS_TO_GROW = 60;

  private final EtcdNode node;
  private final long mostBytes;

  /** The first one grows, and the others have not begun. */
  private final SequencedSet<Answer> turns = new LinkedHashSet<>();

  /** Those that clients have had enough time to read. */
  private final SequencedSet<Answer> overdue = new LinkedHashSet<>();

  private long heldBytes;

  LargeRanges(EtcdNode node) {
    this.node = node;
    mostBytes =
        Math.clamp(
            node.edge().figures().answerBytes().limit(), LEAST_BUDGET_BYTES, MOST_BUDGET_BYTES);
  }

  /** Answers a range in key order, which has this native operation, when its turn comes. */
  void answer(EtcdCall<InputStream> call, RangeRequest request, Operation.Builder whole) {
    Answer answer = new Answer(call, request, whole);
    call.release();
    call.whenOver(answer::over);
    turns.add(answer);
    advance();
  }

  private void advance() {
    if (!turns.isEmpty()) {
      turns.getFirst().advance();
    }
  }

  private final class Answer {
    private final EtcdCall<InputStream> call;
    private final RangePieces pieces;
    private final SerializedAnswer serialized = new SerializedAnswer();
    private long bytes;
    private boolean hasBegun;
    private Scheduler.@Nullable Timer timer;

    /** Read, but not yet within the budget. */
    private @Nullable RangeResponse pending;

    Answer(EtcdCall<InputStream> call, RangeRequest request, Operation.Builder whole) {
      this.call = call;
      pieces = new RangePieces(node, call, request, whole, this::received);
    }

    void advance() {
      RangeResponse piece = pending;
      if (!hasBegun) {
        hasBegun = true;
        after(SECONDS_TO_GROW, this::endSlowTurn);
        pieces.begin();
      } else if (piece != null && heldBytes + piece.getSerializedSize() <= mostBytes) {
        pending = null;
        add(piece);
      } else if (piece != null) {
        call.release(); // Its client cannot read the piece yet, and must not count as stalled.
        while (!overdue.isEmpty()) {
          overdue.removeFirst().disconnect();
        }
      }
    }

    private void received(RangeResponse piece) {
      if (bytes + piece.getSerializedSize() <= mostBytes) {
        pending = piece;
        advance();
        return;
      }
      giveUp(
          Status.INVALID_ARGUMENT,
          "the answer to this range exceeds %,d bytes; read it in pages with a limit, or with RangeStream"
              .formatted(mostBytes));
    }

    private void add(RangeResponse piece) {
      try {
        serialized.add(piece);
      } catch (OutOfMemoryError direct) { // Without heap, the process ends.
        giveUp(Status.UNAVAILABLE, "this node's memory for the network is used up; try again");
        return;
      }
      bytes += piece.getSerializedSize();
      heldBytes += piece.getSerializedSize();
      if (!piece.hasHeader()) {
        pieces.next();
        return;
      }
      after(SECONDS_TO_READ, this::becomeOverdue);
      turns.remove(this);
      try {
        call.answer(serialized);
      } finally {
        LargeRanges.this.advance();
      }
    }

    private void giveUp(Status status, String why) {
      call.fail(EtcdErrors.own(status, why));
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

    private void endSlowTurn() {
      giveUp(
          Status.UNAVAILABLE,
          "this range could not be read within %d s; read it in pages with a limit"
              .formatted(SECONDS_TO_GROW));
    }

    private void becomeOverdue() {
      overdue.add(this);
      LargeRanges.this.advance();
    }

    private void disconnect() {
      call.caller()
          .connection()
          .close(
              "it has not read an answer of %,d bytes within %d s, and another needs the room"
                  .formatted(bytes, SECONDS_TO_READ));
    }

    void over() {
      stopTimer();
      pending = null;
      serialized.close();
      heldBytes -= bytes;
      bytes = 0;
      turns.remove(this);
      overdue.remove(this);
      LargeRanges.this.advance();
    }
  }
}
