package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.value.Exact;
import dev.palisade.checker.value.internal.Edn;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A counter that starts at 0: {@code add n}, where n may be negative, and {@code read}. Numbers may
 * have any size.
 *
 * @param nilRead how to interpret a read that returns null; unless it is unknown, such a read is
 *     not understood
 */
public record Counter(NilRead nilRead) implements Model<Object> {

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public Counter() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "counter";
  }

  @Override
  public Optional<Model<Object>> withNilUnknown() {
    return Shapes.ifUnspecified(nilRead, new Counter(NilRead.UNKNOWN));
  }

  @Override
  public Object initial() {
    return 0L;
  }

  @Override
  public Step<Object> step(Object state, Call call) {
    if (call.f().equals("add")) {
      return Step.next(Exact.integer(integer(state).add(integer(call.argument()))));
    }
    return state.equals(call.result())
        ? Step.next(state)
        : Step.impossible("reads " + Edn.of(call.result()) + ", but the count is " + state);
  }

  private static BigInteger integer(@Nullable Object number) {
    return number instanceof BigInteger large ? large : BigInteger.valueOf(Shapes.number(number));
  }

  private static @Nullable String objectionTo(String what, @Nullable Object number) {
    return number instanceof BigInteger ? null : Shapes.integer(what, number);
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
    String unknown = Shapes.functions(name(), call, List.of("add", "read"));
    if (unknown != null) {
      return unknown;
    }
    if (call.f().equals("add")) {
      return objectionTo("the argument of add", call.argument());
    }
    return relevance(call) == Relevance.REQUIRED
        ? objectionTo("the result of read", call.result())
        : null;
  }
}
