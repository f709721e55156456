package dev.palisade.checker.model;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.value.Unread;
import dev.palisade.checker.value.internal.Edn;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A sequential specification: how an object behaves when calls come one after another.
 *
 * <pre>{@code
 * record Toggle() implements Model<Boolean> {
 *   public String name() { return "toggle"; }
 *   public Boolean initial() { return false; }
 *   public Step<Boolean> step(Boolean on, Call call) { return Step.next(!on); }
 * }
 * }</pre>
 *
 * <p>Implementations are pure and thread-safe: the same state and call always give the same step.
 * States are immutable and compare by {@code equals} and {@code hashCode}. Two states that no later
 * call can distinguish should be equal, because the search visits equal states only once.
 *
 * @param <S> the states
 */
public interface Model<S> {

  /** A short name, such as {@code cas-register}. */
  String name();

  /** The state before any call; for a partitioned model, that of one partition. */
  S initial();

  /**
   * The effect of a call in a state. A call with unknown outcome has no result: it is possible if
   * any result is possible, and that result must be a function of the state or be listed in {@link
   * Step.OneOf}.
   */
  Step<S> step(S state, Call call);

  /**
   * The call as {@link #step} will see it: without process and positions, so that equivalent calls
   * are recognized as equal. A model in which the process matters must copy it into the argument
   * here. Crashed calls that are equal after this are interchangeable.
   */
  default Call normalize(Call call) {
    return call.anonymous();
  }

  /** Whether a call never changes any state; false if in doubt. */
  default boolean readOnly(Call call) {
    return call.outcome() == Outcome.FAILED;
  }

  /**
   * Whether a call has a place in a linearization: by default, if it is not known to have failed.
   * For a failed call this must not depend on a valid argument, because it also decides whether an
   * {@link #objection} to the call matters.
   */
  default Relevance relevance(Call call) {
    return switch (call.outcome()) {
      case OK -> Relevance.REQUIRED;
      case UNKNOWN -> Relevance.OPTIONAL;
      case FAILED -> Relevance.IRRELEVANT;
    };
  }

  /**
   * The object that a call works on. Objects are checked separately, since a history is
   * linearizable if and only if its restriction to each object is (Herlihy and Wing 1990, theorem
   * 1). A model whose state spans keys returns the same value for all calls.
   */
  default @Nullable Object partition(Call call) {
    return call.key();
  }

  /**
   * Why this model does not understand a call, such as an unknown function or a malformed argument;
   * null if it does. The object of such a call gets no verdict.
   */
  default @Nullable String objection(Call call) {
    return null;
  }

  /**
   * Why a call cannot be judged: the model objects to it, or the reader did not understand one of
   * its values. Null if it can be judged, or need not be because it has no place in a
   * linearization.
   */
  default @Nullable String doubt(Call call) {
    String objection = objection(call);
    if (objection != null) {
      boolean matters = call.outcome() != Outcome.FAILED || relevance(call) != Relevance.IRRELEVANT;
      return matters ? objection : null;
    }
    Unread unread = call.unread();
    return unread == null || relevance(call) == Relevance.IRRELEVANT
        ? null
        : unread + " is not understood: " + unread.reason();
  }

  /**
   * The same model with {@link NilRead#UNKNOWN}, if this one leaves the meaning of null {@linkplain
   * NilRead#UNSPECIFIED unspecified}; otherwise empty. It must allow every order that this one
   * allows. A check then reports only a verdict on which both agree.
   */
  default Optional<Model<S>> withNilUnknown() {
    return Optional.empty();
  }

  /** A description of a state, for drawings and evidence. */
  default String describe(S state) {
    return Edn.of(state);
  }
}
