package dev.palisade.kv.edge;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.ConnectionQueue;
import dev.palisade.kv.edge.call.AnswerDelivery;
import dev.palisade.kv.edge.call.BatchOrder;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.raft.Invariant;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream: it receives batches of operations and sends their results. It collects
 * results until a turn ends, and sends them in as few messages as possible. While too many
 * operations are unanswered or stand in a queue, or too many bytes of results wait for a client
 * that does not read, the stream stops requesting operations. Thread-safe.
 *
 * <p>The timeout of an operation counts from the moment when the node reads it. After such a pause,
 * the node may therefore work on operations whose callers have given up.
 *
 * <p>T1: results are sent only in turns that serve clients, and never after the end of the stream.
 * T2: {@code unanswered} counts accepted operations whose results were not sent. T3: the answer
 * memory counts the waiting results and those that the transport has not sent.
 */
public final class ClientStream {
  private static final int MAX_BATCH_OPERATIONS = 1_024;
  private static final int MAX_BATCH_RESULTS = 1_024;
  private static final int MAX_BATCH_BYTES = 256 << 10;
  private static final int MAX_UNANSWERED = 8_192;

  /** While this many bytes wait for the client, the stream requests no more operations. */
  private static final long MAX_WAITING_BYTES = 1 << 20;

  private final Connection connection;
  private final Proof proof;
  private final ResultStream client;
  private final Operations operations;
  private final AnswerDelivery answering;
  private final ArrayDeque<Result> results = new ArrayDeque<>();
  private long waitingBytes;
  private long sentBytes;
  private boolean queuedForFlush;
  private boolean clientDone;
  private boolean closed;
  private boolean paused;
  private boolean awaitsQueue;
  private int unanswered;

  ClientStream(
      Connection connection,
      Proof proof,
      ResultStream client,
      Operations operations,
      AnswerDelivery answering) {
    this.connection = connection;
    this.proof = proof;
    this.client = client;
    this.operations = operations;
    this.answering = answering;
    client.request(1);
  }

  /** A batch arrived. Called in a turn that serves clients. */
  public void take(OperationBatch batch) {
    int count = batch.getOperationsCount();
    if (count > MAX_BATCH_OPERATIONS) {
      refuse(
          "a batch of %,d operations exceeds %,d; send smaller batches"
              .formatted(count, MAX_BATCH_OPERATIONS));
    } else if (receive(count)) {
      boolean redirect = batch.getRedirect();
      Reply reply = new Caller(redirect, null);
      if (count > 1 && client.needsOrder()) {
        operations.submitInOrder(
            batch.getOperationsList(), reply, place -> new Caller(redirect, place));
      } else {
        operations.submit(batch.getOperationsList(), reply);
      }
      answering.turns().run();
      askForMore();
    }
  }

  /** The transport accepts messages again. Called in a turn that serves clients. */
  public void ready() {
    flush();
  }

  /** The client sends no more operations; pending ones still get their answers. */
  public synchronized void clientDone() {
    clientDone = true;
    completeIfAllIsAnswered();
  }

  /** The stream ended or broke: pending operations get no answer. Keeps T3. */
  public synchronized void end() {
    closed = true;
    answering.memory().release(connection, waitingBytes + sentBytes);
    waitingBytes = 0;
    sentBytes = 0;
    results.forEach(each -> answering.memory().releaseOverhead(connection, each));
    results.clear();
  }

  /** Counts the received operations, unless the stream has ended. */
  private synchronized boolean receive(int count) {
    if (!closed) {
      unanswered += count;
    }
    return !closed;
  }

  /** Requests another batch, unless too much is waiting. */
  private synchronized void askForMore() {
    if (closed) {
      return;
    }
    if (mayAsk()) {
      client.request(1);
    } else {
      paused = true;
    }
  }

  private boolean mayAsk() {
    ConnectionQueue backedUp = connection.backedUp();
    if (backedUp != null) {
      if (!awaitsQueue) {
        awaitsQueue = true;
        backedUp.beforeNextLeaves(() -> answering.turns().add(this::queueMoved));
      }
      return false;
    }
    return unanswered < MAX_UNANSWERED && waitingBytes + sentBytes < MAX_WAITING_BYTES;
  }

  private synchronized void queueMoved() {
    awaitsQueue = false;
    flush();
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private void collect(Result result) {
    long bytes = result.getSerializedSize();
    synchronized (this) {
      if (closed) {
        return;
      }
      results.addLast(result);
      waitingBytes += bytes;
      answering.memory().holdOverhead(connection, result);
      answering.memory().hold(connection, bytes);
      if (queuedForFlush) {
        return;
      }
      queuedForFlush = true;
    }
    answering.turns().add(this::flush);
  }

  /** Sends the collected results as long as the stream accepts them. Keeps T1. */
  private synchronized void flush() {
    queuedForFlush = false;
    while (!closed && client.isReady()) {
      // The stream is ready again, so earlier messages were sent.
      answering.memory().release(connection, sentBytes);
      sentBytes = 0;
      if (results.isEmpty()) {
        break;
      }
      client.send(nextBatch());
    }
    if (paused && !closed && mayAsk()) {
      paused = false;
      client.request(1);
    }
    completeIfAllIsAnswered();
  }

  /** Ends the stream because of an error of the client; pending operations get no answer. */
  private synchronized void refuse(String why) {
    if (!closed) {
      end();
      client.refuse(why);
    }
  }

  /** Keeps T2. */
  private ResultBatch nextBatch() {
    ResultBatch.Builder batch =
        ResultBatch.newBuilder().setSuspected(answering.leadership().isSuspected());
    long bytes = 0;
    while (!results.isEmpty()
        && batch.getResultsCount() < MAX_BATCH_RESULTS
        && bytes < MAX_BATCH_BYTES) {
      Result result = results.removeFirst();
      bytes += result.getSerializedSize();
      answering.memory().releaseOverhead(connection, result);
      batch.addResults(result);
    }
    int count = batch.getResultsCount();
    unanswered -= count;
    waitingBytes -= bytes;
    sentBytes += bytes;
    Invariant.check(
        unanswered >= 0,
        "T2: unanswered operations must not be negative: unanswered, just answered",
        unanswered,
        count);
    Invariant.check(
        waitingBytes >= 0,
        "T3: bytes of waiting results must not be negative: waiting, just sent",
        waitingBytes,
        bytes);
    return batch.build();
  }

  private void completeIfAllIsAnswered() {
    if (clientDone && unanswered == 0 && !closed) {
      Invariant.check(
          results.isEmpty(),
          "T2: a complete stream has no waiting results: results, unanswered operations",
          results.size(),
          unanswered);
      Invariant.check(
          waitingBytes == 0,
          "T3: a complete stream has no waiting bytes: bytes, unanswered operations",
          waitingBytes,
          unanswered);
      closed = true; // Sent results count until the transport has closed the stream too.
      client.complete();
    }
  }

  /** The client as the sender of one batch, or of one mutation in it. */
  private final class Caller implements Reply {
    private final boolean wantsRedirect;
    private final BatchOrder.@Nullable Place place;

    Caller(boolean wantsRedirect, BatchOrder.@Nullable Place place) {
      this.wantsRedirect = wantsRedirect;
      this.place = place;
    }

    @Override
    public boolean hasRoom(boolean isSmall) {
      return answering.memory().hasRoom(connection, isSmall);
    }

    @Override
    public Connection connection() {
      return connection;
    }

    @Override
    public Proof proof() {
      return proof;
    }

    @Override
    public boolean wantsRedirect() {
      return wantsRedirect;
    }

    @Override
    public BatchOrder.@Nullable Place place() {
      return place;
    }

    @Override
    public boolean isOver() {
      return isClosed();
    }

    @Override
    public void add(Result result) {
      collect(result);
      if (place != null) {
        place.ended(result);
      }
    }
  }
}
