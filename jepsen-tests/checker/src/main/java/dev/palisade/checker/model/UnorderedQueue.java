package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.value.internal.Edn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A bag: {@code enqueue x}, and {@code dequeue}, which removes and returns any element, or returns
 * null if there is none.
 *
 * @param nilRead how to interpret a result of null: as an empty queue or as an unknown element
 */
public record UnorderedQueue(NilRead nilRead) implements Model<Map<Object, Integer>> {

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public UnorderedQueue() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "unordered-queue";
  }

  @Override
  public Optional<Model<Map<Object, Integer>>> withNilUnknown() {
    return Shapes.ifUnspecified(nilRead, new UnorderedQueue(NilRead.UNKNOWN));
  }

  @Override
  public Map<Object, Integer> initial() {
    return Map.of();
  }

  @Override
  public Step<Map<Object, Integer>> step(Map<Object, Integer> state, Call call) {
    if (call.f().equals("enqueue")) {
      return Step.next(changed(state, call.argument(), 1));
    }
    if (Shapes.tells(call, nilRead)) {
      boolean possible = call.result() == null ? state.isEmpty() : state.containsKey(call.result());
      return possible
          ? Step.next(changed(state, call.result(), -1))
          : Step.impossible("dequeues " + Edn.of(call.result()) + " from " + Edn.of(state));
    }
    if (state.isEmpty()) {
      return Step.next(state);
    }
    List<Map<Object, Integer>> states = new ArrayList<>(state.size());
    state.keySet().forEach(element -> states.add(changed(state, element, -1)));
    return new Step.OneOf<>(states);
  }

  private static Map<Object, Integer> changed(
      Map<Object, Integer> state, @Nullable Object element, int by) {
    if (element == null) {
      return state;
    }
    Map<Object, Integer> next = new HashMap<>(state);
    int count = next.getOrDefault(element, 0) + by;
    if (count == 0) {
      next.remove(element);
    } else {
      next.put(element, count);
    }
    return Map.copyOf(next);
  }

  @Override
  public @Nullable String objection(Call call) {
    return FifoQueue.objection(name(), call, "enqueue", "dequeue");
  }
}
