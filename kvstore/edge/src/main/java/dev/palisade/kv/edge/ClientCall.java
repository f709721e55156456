package dev.palisade.kv.edge;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.WorkClass;
import dev.palisade.kv.edge.call.AnswerDelivery;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.Patience;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.read.LongAnswer;
import dev.palisade.kv.edge.read.LongAnswers;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.keys.PairSource;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a unary call. The bytes of its result count until the call has ended.
 * Thread-safe.
 */
public final class ClientCall implements Reply {
  private final Connection connection;
  private final Proof proof;
  private final Calls calls;
  private final Operations operations;
  private final AnswerDelivery answering;
  private volatile @Nullable InPieces inPieces;
  private @Nullable LongAnswer longAnswer;
  private long heldBytes;

  /** Null once the call is over: it keeps the request alive, and a slow log keeps this object. */
  private @Nullable Consumer<Result> caller;

  private volatile boolean isTraffic = true;
  private volatile Patience patience = Patience.NONE;

  /** Where deferred operations can take its room afterwards; null if they cannot. */
  private volatile @Nullable WorkClass makesRoomIn;

  ClientCall(
      Connection connection,
      Proof proof,
      Consumer<Result> caller,
      Calls calls,
      Operations operations,
      AnswerDelivery answering) {
    this.calls = calls;
    this.connection = connection;
    this.proof = proof;
    this.caller = caller;
    this.operations = operations;
    this.answering = answering;
  }

  /** Runs the operation. Call it once, in a turn that serves clients. */
  public void run(Operation operation) {
    operations.submit(List.of(operation), this);
    answering.turns().run();
  }

  /**
   * Like {@link #run}, for a call with which the cluster looks at itself. It takes the same path,
   * but is not counted, traced or remembered as slow.
   */
  public void runUncounted(Operation operation) {
    isTraffic = false;
    run(operation);
  }

  /**
   * Like {@link #run}, for a caller that wants no refusal: the operation waits for room until
   * shortly before its deadline.
   *
   * @param quorumNanos how long it waits although this node reports no quorum
   */
  public void runWaiting(Operation operation, long quorumNanos) {
    patience = Patience.of(operation, quorumNanos, calls.nowNanos());
    makesRoomIn = WorkClass.of(operation);
    run(operation);
  }

  /** Lets the result leave out pairs of more than this size. Call it before the operation runs. */
  public void acceptPieces(LongAnswers answers, int inlineBytes) {
    inPieces =
        new InPieces() {
          @Override
          public int inlineBytes() {
            return inlineBytes;
          }

          @Override
          public boolean hasRoom(boolean isOfWrite) {
            return answers.hasRoom(connection, isOfWrite);
          }

          @Override
          public void attach(StateView view, List<PairSource> sources) {
            keep(answers.open(connection, view, sources));
          }
        };
  }

  private synchronized void keep(LongAnswer answer) {
    if (isOver()) {
      answer.close();
    } else {
      longAnswer = answer;
    }
  }

  /** What the result has left out, until the call is {@link #over}; null if it is complete. */
  public synchronized @Nullable LongAnswer longAnswer() {
    return longAnswer;
  }

  @Override
  public @Nullable InPieces inPieces() {
    return inPieces;
  }

  @Override
  public synchronized void afterPieces(PiecesRead observer) {
    if (longAnswer == null) {
      observer.took(0, 0);
    } else {
      longAnswer.whenClosed(observer);
    }
  }

  /** The caller has received the result or has disconnected. */
  public synchronized void over() {
    caller = null;
    answering.memory().release(connection, heldBytes);
    boolean heldRoom = heldBytes > 0 || longAnswer != null;
    if (longAnswer != null) {
      longAnswer.close();
      longAnswer = null;
    }
    WorkClass kind = makesRoomIn;
    if (kind != null && heldRoom) {
      calls.delivered(connection, kind);
    }
    heldBytes = 0;
  }

  @Override
  public Patience patience() {
    return patience;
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
  public boolean isTraffic() {
    return isTraffic;
  }

  @Override
  public void add(Result result) {
    synchronized (this) {
      if (isOver()) {
        return;
      }
      if (result.getError().hasOverloaded()) {
        makesRoomIn = null;
      }
      // An outline is not sent, and a client that stalls on its pieces must keep its connection.
      heldBytes = longAnswer == null ? result.getSerializedSize() : 0;
      answering.memory().holdOverhead(connection, result);
      answering.memory().hold(connection, heldBytes);
    }
    answering.turns().add(() -> send(result));
  }

  private void send(Result result) {
    answering.memory().releaseOverhead(connection, result);
    if (caller() instanceof Consumer<Result> waiting) {
      waiting.accept(result);
    }
  }

  private synchronized @Nullable Consumer<Result> caller() {
    return caller;
  }

  @Override
  public synchronized boolean isOver() {
    return caller == null;
  }
}
