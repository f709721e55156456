package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call whose caller learns only its answer, or that it has none. Not thread-safe. */
public final class OwnerCall extends Call {
  private static final int MOST_BYTES = 1_000;

  private final Consumer<Operation.Builder> request;
  private final Consumer<@Nullable Result> ended;
  private Runnable fenced = () -> {};

  /**
   * @param ended gets the answer; null if the call failed or its outcome is unknown
   */
  public OwnerCall(
      Kind kind,
      long deadlineNanos,
      Consumer<Operation.Builder> request,
      Consumer<@Nullable Result> ended) {
    super(kind, deadlineNanos, MOST_BYTES);
    this.request = request;
    this.ended = ended;
  }

  /** Also runs this if a fence refuses the call. */
  OwnerCall whenFenced(Runnable action) {
    fenced = action;
    return this;
  }

  @Override
  protected void fill(Operation.Builder operation) {
    request.accept(operation);
  }

  @Override
  protected void answered(Result result) {
    ended.accept(result);
  }

  @Override
  protected void refused(Error error) {
    if (error.getCode() == ErrorCode.FENCED) {
      fenced.run();
    }
    ended.accept(null);
  }

  @Override
  protected void timedOut(String why, @Nullable Error last) {
    ended.accept(null);
  }

  @Override
  protected void unknown(String why, @Nullable Error last) {
    ended.accept(null);
  }

  @Override
  protected void closed() {
    ended.accept(null);
  }
}
