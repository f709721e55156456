package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.value.internal.Edn;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A map from keys to strings, each initially empty: {@code get}, {@code put s}, {@code append s}.
 * Each key is checked separately.
 *
 * @param nilRead how to interpret a {@code get} that returns null; unless it is unknown, such a
 *     result is not understood
 */
public record KeyValue(NilRead nilRead) implements Model<String> {

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public KeyValue() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "key-value";
  }

  @Override
  public Optional<Model<String>> withNilUnknown() {
    return Shapes.ifUnspecified(nilRead, new KeyValue(NilRead.UNKNOWN));
  }

  @Override
  public String initial() {
    return "";
  }

  @Override
  public Step<String> step(String state, Call call) {
    return switch (call.f()) {
      case "put" -> Step.next(String.valueOf(call.argument()));
      case "append" -> Step.next(state + call.argument());
      default ->
          state.equals(call.result())
              ? Step.next(state)
              : Step.impossible(
                  "gets " + Edn.of(call.result()) + ", but there is " + Edn.of(state));
    };
  }

  @Override
  public boolean readOnly(Call call) {
    return call.f().equals("get");
  }

  @Override
  public Relevance relevance(Call call) {
    return Shapes.unlessUnanswered(
        call, call.f().equals("get"), nilRead, Model.super.relevance(call));
  }

  @Override
  public @Nullable String objection(Call call) {
    String unknown = Shapes.functions(name(), call, List.of("get", "put", "append"));
    if (unknown != null) {
      return unknown;
    }
    Object text = call.f().equals("get") ? call.result() : call.argument();
    boolean told = !call.f().equals("get") || relevance(call) == Relevance.REQUIRED;
    return told && !(text instanceof String)
        ? "the value of " + call.f() + " is " + Edn.of(text) + ", not a string"
        : null;
  }
}
