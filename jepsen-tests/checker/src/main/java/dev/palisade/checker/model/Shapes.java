package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.value.internal.Edn;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks the form of arguments and results, with messages for users. */
final class Shapes {
  private Shapes() {}

  /** Null if the function is known. */
  static @Nullable String functions(String model, Call call, List<String> known) {
    return known.contains(call.f())
        ? null
        : "unknown operation %2$s for a %1$s; expected one of %3$s"
            .formatted(model, call.f(), String.join(", ", known));
  }

  /**
   * Null if the completion names no other value than the invocation; otherwise it is unknown which
   * of the two took effect.
   */
  static @Nullable String sameValue(Call call) {
    return !answered(call)
            || call.result() == null
            || Objects.equals(call.argument(), call.result())
        ? null
        : "%s was invoked with %s, but completed with %s"
            .formatted(call.f(), Edn.of(call.argument()), Edn.of(call.result()));
  }

  /** Null if the value is a list of this size. */
  static @Nullable String list(String what, @Nullable Object value, int size) {
    return value instanceof List<?> list && list.size() == size
        ? null
        : "%s is %s, not a list of %d".formatted(what, Edn.of(value), size);
  }

  /** Null if the value is an integer. */
  static @Nullable String integer(String what, @Nullable Object value) {
    return value instanceof Long ? null : "%s is %s, not an integer".formatted(what, Edn.of(value));
  }

  /** Null if the value is an integer or absent. */
  static @Nullable String optionalInteger(String what, @Nullable Object value) {
    return value == null ? null : integer(what, value);
  }

  static @Nullable Object element(@Nullable Object list, int index) {
    return list instanceof List<?> elements ? elements.get(index) : null;
  }

  static long number(@Nullable Object value) {
    if (value instanceof Long number) {
      return number;
    }
    throw new IllegalArgumentException(Edn.of(value) + " is not an integer");
  }

  static boolean answered(Call call) {
    return call.outcome() == Outcome.OK;
  }

  /** Observations without a result, or with an unknown one, prove nothing. */
  static Relevance unlessUnanswered(
      Call call, boolean observation, NilRead nilRead, Relevance otherwise) {
    boolean unknown = !answered(call) || (call.result() == null && nilRead == NilRead.UNKNOWN);
    return observation && unknown ? Relevance.IRRELEVANT : otherwise;
  }

  /** The answer to {@link Model#withNilUnknown}. */
  static <S> Optional<Model<S>> ifUnspecified(NilRead nilRead, Model<S> withNilUnknown) {
    return nilRead == NilRead.UNSPECIFIED ? Optional.of(withNilUnknown) : Optional.empty();
  }

  /** Whether it is known what was removed: an element, or nothing because there was none. */
  static boolean tells(Call call, NilRead nilRead) {
    return answered(call) && !(call.result() == null && nilRead == NilRead.UNKNOWN);
  }

  /** Whether a value that was read matches the current one. */
  static boolean agrees(@Nullable Object read, @Nullable Object there, NilRead nilRead) {
    return Objects.equals(read, there) || (read == null && nilRead == NilRead.UNKNOWN);
  }
}
