package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A stack: {@code push x}, and {@code pop}, which removes and returns the newest element, or
 * returns null if there is none.
 *
 * @param nilRead how to interpret a result of null: as an empty stack or as an unknown element
 */
public record Stack(NilRead nilRead) implements Model<List<Object>> {

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public Stack() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "stack";
  }

  @Override
  public Optional<Model<List<Object>>> withNilUnknown() {
    return Shapes.ifUnspecified(nilRead, new Stack(NilRead.UNKNOWN));
  }

  @Override
  public List<Object> initial() {
    return List.of();
  }

  @Override
  public Step<List<Object>> step(List<Object> state, Call call) {
    return call.argument() instanceof Object element && call.f().equals("push")
        ? Step.next(FifoQueue.with(state, element))
        : FifoQueue.take(state, call, Math.max(0, state.size() - 1), nilRead);
  }

  @Override
  public @Nullable String objection(Call call) {
    return FifoQueue.objection(name(), call, "push", "pop");
  }
}
