package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.kv.state.command.Command;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.sim.oracle.RealTimeOrder;
import dev.palisade.sim.world.World;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One operation of a client as a call of the client's engine. Not thread-safe. */
final class SimCall extends Call {
  /** Receives the end of a call. */
  interface Listener {
    void ended(SimCall call, Ending ending);
  }

  /** How the call ended, as its caller sees it. */
  sealed interface Ending {
    record Answered(Result result) implements Ending {}

    /** It certainly had no effect. */
    record Refused(String why, @Nullable Error error) implements Ending {}

    /** It may or may not have had an effect. */
    record Unknown(String why) implements Ending {}
  }

  /** An upper bound for the size of a generated request without its value. */
  private static final int ENVELOPE_BYTES = 1_000;

  private final String client;
  private final ClientOperation operation;
  private final RealTimeOrder.Begun begun;
  private final LongConsumer usesSession;
  private final Listener listener;

  /**
   * @param usesSession gets the session of each attempt that has one
   */
  SimCall(
      World world,
      String client,
      ClientOperation operation,
      long timeoutNanos,
      LongConsumer usesSession,
      Listener listener) {
    super(kindOf(operation), world.scheduler().nowNanos() + timeoutNanos, bytesOf(operation));
    this.client = client;
    this.operation = operation;
    this.begun = world.oracles().history().begin();
    this.usesSession = usesSession;
    this.listener = listener;
  }

  private static Kind kindOf(ClientOperation operation) {
    return switch (operation) {
      case ClientOperation.Write _ -> Kind.MUTATION;
      case ClientOperation.Read _ -> Kind.REPEATABLE;
      case ClientOperation.StaleRead _ -> Kind.STALE_READ;
    };
  }

  private static int bytesOf(ClientOperation operation) {
    return operation instanceof ClientOperation.Write(Command.Put put, _)
        ? put.value().length + ENVELOPE_BYTES
        : ENVELOPE_BYTES;
  }

  ClientOperation operation() {
    return operation;
  }

  /** The operations that had completed when this one began. */
  RealTimeOrder.Begun begun() {
    return begun;
  }

  /** Names the client and the operation. */
  @Override
  public String toString() {
    return client + ": " + operation.show();
  }

  @Override
  protected void fill(Operation.Builder request) {
    if (request.hasOnce()) {
      usesSession.accept(request.getOnce().getSession());
    }
    WireRequests.fill(operation, request);
  }

  @Override
  protected void answered(Result result) {
    listener.ended(this, new Ending.Answered(result));
  }

  @Override
  protected void refused(Error error) {
    listener.ended(this, new Ending.Refused(error.getCode() + ": " + error.getMessage(), error));
  }

  @Override
  protected void timedOut(String why, @Nullable Error last) {
    listener.ended(this, new Ending.Refused("timed out", last));
  }

  @Override
  protected void unknown(String why, @Nullable Error last) {
    listener.ended(this, new Ending.Unknown(why));
  }

  @Override
  protected void closed() {
    listener.ended(this, new Ending.Refused("the client was closed", null));
  }
}
