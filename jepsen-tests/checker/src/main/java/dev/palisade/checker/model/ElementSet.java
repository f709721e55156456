package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.value.Tagged;
import dev.palisade.checker.value.internal.Edn;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set: {@code add x}, {@code remove x}, and {@code read}, which returns a list or set of all
 * elements.
 *
 * @param nilRead how to interpret a read that returns null: as an empty or as an unknown set
 */
public record ElementSet(NilRead nilRead) implements Model<Set<Object>> {

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public ElementSet() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "set";
  }

  @Override
  public Optional<Model<Set<Object>>> withNilUnknown() {
    return Shapes.ifUnspecified(nilRead, new ElementSet(NilRead.UNKNOWN));
  }

  @Override
  public Set<Object> initial() {
    return Set.of();
  }

  @Override
  public Step<Set<Object>> step(Set<Object> state, Call call) {
    if (call.f().equals("read")) {
      return state.equals(elements(call.result()))
          ? Step.next(state)
          : Step.impossible("reads " + Edn.of(call.result()) + ", but the set is " + Edn.of(state));
    }
    Set<Object> next = new HashSet<>(state);
    if (call.argument() instanceof Object element) {
      boolean adds = call.f().equals("add");
      boolean changed = adds ? next.add(element) : next.remove(element);
      return Step.next(changed ? Set.copyOf(next) : state);
    }
    return Step.next(state);
  }

  private static Set<Object> elements(@Nullable Object list) {
    return Tagged.untagged(list) instanceof Collection<?> elements
        ? new HashSet<Object>(elements)
        : Set.of();
  }

  @Override
  public boolean readOnly(Call call) {
    return call.f().equals("read");
  }

  @Override
  public Relevance relevance(Call call) {
    return Shapes.unlessUnanswered(
        call, call.f().equals("read"), nilRead, Model.super.relevance(call));
  }

  @Override
  public @Nullable String objection(Call call) {
    String unknown = Shapes.functions(name(), call, List.of("add", "remove", "read"));
    if (unknown != null) {
      return unknown;
    }
    if (!call.f().equals("read")) {
      return call.argument() == null ? "the argument of " + call.f() + " is missing" : null;
    }
    return !Shapes.answered(call)
            || call.result() == null
            || (Tagged.untagged(call.result()) instanceof Collection<?> elements
                && elements.stream().noneMatch(e -> e == null))
        ? null
        : "the result of read is " + Edn.of(call.result()) + ", not a list of elements";
  }
}
