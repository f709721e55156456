package dev.palisade.kv.server.service;

import com.google.protobuf.Message;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.admission.AnswerMemory;
import dev.palisade.kv.edge.lock.HeldLocks;
import dev.palisade.kv.edge.node.ObserverRead;
import dev.palisade.kv.edge.read.RangeReader.LongRead;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.ClientsRequest;
import dev.palisade.proto.kv.ClientsResponse;
import dev.palisade.proto.kv.HoldersResponse;
import dev.palisade.proto.kv.LoadResponse;
import dev.palisade.raft.replica.Replica;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Answers the calls that ask what clients do. They begin on the thread that serves clients. */
public final class ActivityCalls {
  private static final int MOST_SEARCHES = 4;

  private final Semaphore searches = new Semaphore(MOST_SEARCHES);
  private final Edge edge;
  private final Replica<Outcome> replica;
  private final Supplier<KvStateMachine> state;
  private final LongReads longReads;
  private final ClientLoop clients;

  public ActivityCalls(
      Edge edge,
      Replica<Outcome> replica,
      Supplier<KvStateMachine> state,
      LongReads longReads,
      ClientLoop clients) {
    this.edge = edge;
    this.replica = replica;
    this.state = state;
    this.longReads = longReads;
    this.clients = clients;
  }

  void load(StreamObserver<LoadResponse> caller) {
    new UnreadAnswer<>(caller).send(edge::load);
  }

  void clients(ClientsRequest request, StreamObserver<ClientsResponse> caller) {
    new UnreadAnswer<>(caller).send(() -> edge.clients(request.getLeasesList()));
  }

  void holders(StreamObserver<HoldersResponse> caller) {
    if (!searches.tryAcquire()) {
      caller.onError(
          ErrorStatus.of(
              WireErrors.overloaded("%d calls already search for locks".formatted(MOST_SEARCHES))));
      return;
    }
    Consumer<Runnable> end =
        last ->
            clients.run(
                () -> {
                  searches.release();
                  last.run();
                });
    UnreadAnswer<HoldersResponse> answer = new UnreadAnswer<>(caller);
    Consumer<String> fail = why -> end.accept(() -> answer.refuse(why));
    replica.readForObserver(
        new ObserverRead(
            System.nanoTime() + ObserverRead.PATIENCE_NANOS,
            () -> search(found -> end.accept(() -> answer.send(() -> found)), fail),
            () -> fail.accept("the node could not look at its state in time")));
  }

  private void search(Consumer<HoldersResponse> found, Consumer<String> fail) {
    HeldLocks locks = new HeldLocks(state.get().ownership());
    longReads.inspect(
        state.get().view(), LongRead.of(view -> found.accept(locks.complete(view)), fail));
  }

  /** A report counts like every other answer until its caller has read it. */
  private final class UnreadAnswer<T extends Message> {
    private final ClientConnection connection = ClientConnection.current();
    private final AnswerMemory memory = edge.answerMemory();
    private final ServerCallStreamObserver<T> caller;
    private long heldBytes;
    private boolean isOver;

    UnreadAnswer(StreamObserver<T> observer) {
      caller = (ServerCallStreamObserver<T>) observer;
      caller.setOnCancelHandler(this::over);
      caller.setOnCloseHandler(this::over);
    }

    void send(Supplier<T> report) {
      // It may use the room of short answers: an operator asks when long ones have filled theirs.
      if (!memory.hasRoom(connection, true)) {
        refuse("too many answers wait for their clients");
      } else if (!isOver) {
        T answer = report.get();
        heldBytes = answer.getSerializedSize();
        memory.hold(connection, heldBytes);
        caller.onNext(answer);
        caller.onCompleted();
      }
    }

    void refuse(String why) {
      if (!isOver) {
        caller.onError(ErrorStatus.of(WireErrors.overloaded(why)));
      }
    }

    private void over() {
      isOver = true;
      memory.release(connection, heldBytes);
      heldBytes = 0;
    }
  }
}
