package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.value.internal.Edn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A queue: {@code enqueue x} appends, and {@code dequeue} removes and returns the first element, or
 * returns null if there is none.
 *
 * @param nilRead how to interpret a result of null: as an empty queue or as an unknown element
 */
public record FifoQueue(NilRead nilRead) implements Model<List<Object>> {

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public FifoQueue() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "fifo-queue";
  }

  @Override
  public Optional<Model<List<Object>>> withNilUnknown() {
    return Shapes.ifUnspecified(nilRead, new FifoQueue(NilRead.UNKNOWN));
  }

  @Override
  public List<Object> initial() {
    return List.of();
  }

  @Override
  public Step<List<Object>> step(List<Object> state, Call call) {
    return call.argument() instanceof Object element && call.f().equals("enqueue")
        ? Step.next(with(state, element))
        : take(state, call, 0, nilRead);
  }

  static List<Object> with(List<Object> state, Object element) {
    List<Object> next = new ArrayList<>(state.size() + 1);
    next.addAll(state);
    next.add(element);
    return List.copyOf(next);
  }

  /** Removes the element at an index, if that is what the call returned. */
  static Step<List<Object>> take(List<Object> state, Call call, int index, NilRead nilRead) {
    Object there = state.isEmpty() ? null : state.get(index);
    boolean same = there == null ? call.result() == null : there.equals(call.result());
    if (Shapes.tells(call, nilRead) && !same) {
      return Step.impossible(call.f() + "s " + Edn.of(call.result()) + " from " + Edn.of(state));
    }
    if (there == null) {
      return Step.next(state);
    }
    return Step.next(
        index == 0
            ? List.copyOf(state.subList(1, state.size()))
            : List.copyOf(state.subList(0, index)));
  }

  @Override
  public @Nullable String objection(Call call) {
    return objection(name(), call, "enqueue", "dequeue");
  }

  static @Nullable String objection(String model, Call call, String in, String out) {
    String unknown = Shapes.functions(model, call, List.of(in, out));
    if (unknown != null) {
      return unknown;
    }
    return call.f().equals(in) && call.argument() == null
        ? "the argument of " + in + " is missing; null stands for an empty queue"
        : null;
  }
}
