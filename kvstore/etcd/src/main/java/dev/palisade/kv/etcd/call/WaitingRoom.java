package dev.palisade.kv.etcd.call;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.WorkClass;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the operations that the edge has refused for now, and sends them again. Clients of etcd put
 * all their calls on one connection and never repeat a write, so they must wait where a native
 * client would retry. Only for the thread that serves clients.
 *
 * <p>W1: only an operation that was certainly not applied is sent again. W2: the operations of a
 * line, which is one kind of work of one connection, are sent in the order of their arrival. W3: a
 * line sends again only after one of its operations has ended, or after the pause that the edge
 * asked for.
 */
final class WaitingRoom {
  /** For a call without a deadline. */
  static final long DEFAULT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** As in etcd. After that, a client that repeats its call may reach a node with a leader. */
  private static final long MOST_NANOS_WITHOUT_LEADER = TimeUnit.SECONDS.toNanos(7);

  /** How long etcd keeps a stream open that needs a leader and has none. */
  private static final long NANOS_FOR_AN_ELECTION = TimeUnit.SECONDS.toNanos(3);

  static final int MOST_OPERATIONS = 8_192;

  /** A wait ends this early, so that the client learns the reason before its deadline. */
  private static final long MOST_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** What the room needs of its node. */
  interface Node {
    /** Prepares one operation of this caller, whose result goes to {@code then}. */
    Sending prepare(EtcdCaller caller, Consumer<Result> then);

    boolean knowsLeader();

    long nowNanos();

    Scheduler.Timer after(long nanos, Runnable work);
  }

  /**
   * One way of an operation through the edge.
   *
   * @param start may deliver the result before it returns
   * @param release frees the result, or drops it if it has not come yet
   */
  record Sending(Consumer<Operation> start, Runnable release) {}

  /** Stale reads have lines of their own, because they need no leader. */
  private record Kind(Connection connection, WorkClass work, boolean isStale) {}

  private final Node node;
  private final long mostBytes;
  private final Map<Kind, Line> lines = new LinkedHashMap<>();
  private long tickets;
  private int waitingOperations;
  private long waitingBytes;

  /** Operations of this many bytes may wait; one line gets three quarters of both limits. */
  WaitingRoom(Node node, long mostBytes) {
    this.node = node;
    this.mostBytes = mostBytes;
  }

  /** Prepares an operation whose caller waits this long. */
  Ticket ticket(EtcdCaller caller, Operation operation, long timeoutNanos) {
    return new Ticket(caller, operation, timeoutNanos);
  }

  boolean isEmpty() {
    return lines.isEmpty() && waitingOperations == 0 && waitingBytes == 0;
  }

  /** Keeps W1. A full disk or a full table does not drain while a call waits. */
  private static boolean passes(Error error) {
    boolean lacksRoom =
        error.getCode() == ErrorCode.OVERLOADED
            && !error.getOverloaded().getFinal()
            && !error.getOverloaded().getDiskFull();
    return error.getOutcome() == Error.Outcome.REFUSED && (lacksRoom || lacksLeader(error));
  }

  private static boolean lacksLeader(Error error) {
    return error.getCode() == ErrorCode.NOT_LEADER || error.getCode() == ErrorCode.NO_QUORUM;
  }

  /** One operation, from its arrival until its result is given back. */
  final class Ticket {
    private final long number = tickets++;
    private final long arrivedNanos = node.nowNanos();
    private final EtcdCaller caller;
    private final Operation operation;
    private final long timeoutNanos;
    private long graceNanos;
    private Consumer<Result> then = _ -> {};
    private @Nullable Sending sending;

    /** Null before it runs, and once it has ended. */
    private @Nullable Line line;

    /** Set while it waits. */
    private Scheduler.@Nullable Timer expiry;

    private Ticket(EtcdCaller caller, Operation operation, long timeoutNanos) {
      this.caller = caller;
      this.operation = operation;
      this.timeoutNanos = timeoutNanos;
    }

    /** Lets it wait for an election, even if its caller needs a leader. */
    void outlastElection() {
      graceNanos = NANOS_FOR_AN_ELECTION;
    }

    /** Runs it. If its wait ends without room, the result is the last refusal. */
    void run(Consumer<Result> whenDone) {
      then = whenDone;
      Kind kind =
          new Kind(caller.connection(), WorkClass.of(operation), ReadKinds.isStale(operation));
      Line own = lines.computeIfAbsent(kind, Line::new);
      line = own;
      own.enter(this);
    }

    /** Frees its result, or its place if nobody waits for it any more. */
    void giveBack() {
      release();
      Line own = line;
      line = null;
      if (own != null) {
        own.abandon(this);
      }
    }

    private void send(Line own) {
      Sending now = node.prepare(caller, result -> own.answered(this, result));
      sending = now;
      long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos - ageNanos());
      now.start()
          .accept(
              operation.toBuilder()
                  .setTimeoutMillis(Math.clamp(millis, 1, Integer.MAX_VALUE))
                  .build());
    }

    private void release() {
      if (sending != null) {
        sending.release().run();
        sending = null;
      }
    }

    private long ageNanos() {
      return node.nowNanos() - arrivedNanos;
    }

    private long patienceNanos() {
      return timeoutNanos - Math.min(MOST_MARGIN_NANOS, timeoutNanos / 10) - ageNanos();
    }

    private boolean waitsForLeader() {
      return ageNanos() < MOST_NANOS_WITHOUT_LEADER
          && (!caller.needsLeader() || node.knowsLeader() || ageNanos() < graceNanos);
    }

    private void end(Result result) {
      line = null;
      then.accept(result);
    }
  }

  /**
   * While operations wait, a line keeps as many in the edge as fitted at the last refusal, and
   * slowly tries more. If none fitted, it sends one, and doubles the number with each round.
   */
  private final class Line {
    private final Kind kind;
    private final TreeSet<Ticket> waiting =
        new TreeSet<>(Comparator.comparingLong(ticket -> ticket.number));
    private long bytes;
    private int running;
    private double window = 1;
    private int fitted;
    private Result refusal = Result.getDefaultInstance();
    private long refusals;
    private boolean isPaused;
    private boolean isSending;

    Line(Kind kind) {
      this.kind = kind;
    }

    void enter(Ticket ticket) {
      if (waiting.isEmpty()) {
        running++;
        ticket.send(this);
      } else {
        hold(ticket); // Keeps W2.
      }
    }

    void answered(Ticket ticket, Result result) {
      running--;
      if (result.hasError() && passes(result.getError())) {
        ticket.release();
        refused(ticket, result);
        return;
      }
      window += fitted == 0 ? 1 : 1 / window;
      try {
        ticket.end(result);
      } finally {
        sendMore();
      }
    }

    void abandon(Ticket ticket) {
      if (!leave(ticket)) {
        running--;
        sendMore();
      }
      closeIfIdle();
    }

    private void refused(Ticket ticket, Result result) {
      refusal = result;
      refusals++;
      fitted = running;
      window = Math.max(1, running);
      if (!isPaused) {
        isPaused = true;
        long millis =
            Math.max(
                WireErrors.LEAST_RETRY_MILLIS,
                result.getError().getOverloaded().getRetryAfterMillis());
        var _ = node.after(TimeUnit.MILLISECONDS.toNanos(millis), this::resume);
      }
      hold(ticket);
    }

    private void hold(Ticket ticket) {
      int size = ticket.operation.getSerializedSize();
      long patienceNanos = ticket.patienceNanos();
      if (patienceNanos <= 0 || !hasRoomFor(size)) {
        ticket.end(refusal);
        return;
      }
      waiting.add(ticket);
      waitingOperations++;
      bytes += size;
      waitingBytes += size;
      ticket.expiry = node.after(patienceNanos, () -> giveUp(ticket));
    }

    private boolean hasRoomFor(int size) {
      return waitingOperations < MOST_OPERATIONS
          && waiting.size() < MOST_OPERATIONS / 4 * 3
          && waitingBytes + size <= mostBytes
          && bytes + size <= mostBytes / 4 * 3;
    }

    /** Returns whether it was waiting. */
    private boolean leave(Ticket ticket) {
      Scheduler.Timer expiry = ticket.expiry;
      if (expiry == null) {
        return false;
      }
      expiry.cancel();
      ticket.expiry = null;
      waiting.remove(ticket);
      waitingOperations--;
      bytes -= ticket.operation.getSerializedSize();
      waitingBytes -= ticket.operation.getSerializedSize();
      return true;
    }

    private void giveUp(Ticket ticket) {
      if (leave(ticket)) {
        closeIfIdle();
        ticket.end(refusal);
      }
    }

    private void resume() {
      isPaused = false;
      if (lacksLeader(refusal.getError())) {
        List<Ticket> impatient = waiting.stream().filter(each -> !each.waitsForLeader()).toList();
        impatient.forEach(this::giveUp);
      }
      sendMore();
    }

    /** Sends until the window is full, or the edge refuses. Keeps W3. */
    private void sendMore() {
      if (isSending) {
        return; // A result came at once; the loop below goes on.
      }
      isSending = true;
      try {
        long before = refusals;
        while (!waiting.isEmpty() && running + 1 <= window && refusals == before) {
          Ticket first = waiting.first();
          leave(first);
          running++;
          first.send(this);
        }
      } finally {
        isSending = false;
      }
      closeIfIdle();
    }

    private void closeIfIdle() {
      if (running == 0 && waiting.isEmpty() && !isPaused) {
        lines.remove(kind, this);
      }
    }
  }
}
