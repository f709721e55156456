package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.Call;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A call whose caller only wants to know of its success. */
public final class SuccessCall extends Call {
  private static final int CALL_BYTES = 300;

  private final Consumer<Operation.Builder> request;
  private final Consumer<Result> succeeded;

  /**
   * @param request fills in the operation
   */
  public SuccessCall(
      Consumer<Operation.Builder> request, Consumer<Result> succeeded, long deadlineNanos) {
    super(kindOf(request), deadlineNanos, CALL_BYTES);
    this.request = request;
    this.succeeded = succeeded;
  }

  private static Kind kindOf(Consumer<Operation.Builder> request) {
    Operation.Builder operation = Operation.newBuilder();
    request.accept(operation);
    if (operation.getGet().getConsistency() == Consistency.STALE) {
      return Kind.STALE_READ;
    }
    return operation.hasPut() || operation.hasGrantLease() ? Kind.MUTATION : Kind.REPEATABLE;
  }

  @Override
  protected void fill(Operation.Builder operation) {
    request.accept(operation);
  }

  @Override
  protected void answered(Result result) {
    succeeded.accept(result);
  }

  @Override
  protected void refused(Error error) {}

  @Override
  protected void timedOut(String why, @Nullable Error last) {}

  @Override
  protected void unknown(String why, @Nullable Error last) {}

  @Override
  protected void closed() {}
}
