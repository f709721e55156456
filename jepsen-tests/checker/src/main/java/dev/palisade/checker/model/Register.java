package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.value.internal.Edn;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A register: {@code write v} sets its value, {@code read} returns it.
 *
 * @param initialValue what a read returns before any write; {@code null} is an ordinary value
 * @param nilRead how to interpret a read that returns null
 */
public record Register(@Nullable Object initialValue, NilRead nilRead)
    implements RegisterAccess<Register.Holding> {

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public Register(@Nullable Object initialValue) {
    this(initialValue, NilRead.UNSPECIFIED);
  }

  /** The value of a register. */
  public record Holding(@Nullable Object value) {
    @Override
    public String toString() {
      return Edn.of(value);
    }
  }

  @Override
  public String name() {
    return "register";
  }

  @Override
  public Optional<Model<Holding>> withNilUnknown() {
    return Shapes.ifUnspecified(nilRead, new Register(initialValue, NilRead.UNKNOWN));
  }

  @Override
  public Holding initial() {
    return new Holding(initialValue);
  }

  @Override
  public Step<Holding> step(Holding state, Call call) {
    return apply(state, access(call));
  }

  /** The step of any call on a single value. */
  static Step<Holding> apply(Holding state, Access access) {
    return switch (access) {
      case Write(Object value) -> Step.next(new Holding(value));
      case Read(Object value) ->
          Objects.equals(value, state.value)
              ? Step.next(state)
              : Step.impossible(
                  "reads " + Edn.of(value) + ", but the value is " + Edn.of(state.value));
      case Swap(Object from, Object to) ->
          Objects.equals(from, state.value)
              ? Step.next(new Holding(to))
              : Step.impossible(
                  "swaps " + Edn.of(from) + ", but the value is " + Edn.of(state.value));
      case Excluded(Object value) ->
          Objects.equals(value, state.value)
              ? Step.impossible("failed although the value is " + Edn.of(state.value))
              : Step.next(state);
    };
  }

  @Override
  public Access access(Call call) {
    return switch (call.f()) {
      case "write" -> new Write(call.argument());
      case "read" -> new Read(call.result());
      default -> throw new IllegalArgumentException("a register has no " + call.f());
    };
  }

  @Override
  public boolean readOnly(Call call) {
    return call.f().equals("read");
  }

  @Override
  public Relevance relevance(Call call) {
    return Shapes.unlessUnanswered(
        call, call.f().equals("read"), nilRead, RegisterAccess.super.relevance(call));
  }

  @Override
  public @Nullable String objection(Call call) {
    return call.f().equals("write")
        ? Shapes.sameValue(call)
        : Shapes.functions(name(), call, List.of("read", "write"));
  }
}
