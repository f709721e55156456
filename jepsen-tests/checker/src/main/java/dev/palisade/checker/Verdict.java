package dev.palisade.checker;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.model.NilRead;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The verdict on one history. */
public sealed interface Verdict {

  /** The algorithm that produced it. */
  Algorithm algorithm();

  /**
   * The same verdict, but undecided if the history has nothing to judge: if no call with a known
   * outcome has a place in the order, any object could have produced it.
   *
   * @param history the one that was checked
   */
  default Verdict demanding(History history) {
    boolean isEmpty =
        this instanceof Linearizable(var algorithm, var order)
            && order.stream()
                .allMatch(at -> history.callInvokedAt(at).outcome() == Outcome.UNKNOWN);
    return isEmpty
        ? new Undecided(
            algorithm(),
            Cause.NOTHING_TO_JUDGE,
            "each operation failed, has an unknown outcome, or returned nothing that the model uses")
        : this;
  }

  /**
   * The history is linearizable: the model and real time allow an order of the calls.
   *
   * @param order such an order over all partitions, as positions of invocations in the history.
   *     Crashed calls that need not have happened are absent, and so are calls without information.
   *     It has been verified separately from the search that found it
   */
  record Linearizable(Algorithm algorithm, List<Integer> order) implements Verdict {}

  /**
   * The history is not linearizable.
   *
   * @param key the partition that has no order; null if the history has only one partition
   * @param failing the call at whose completion no order was left
   * @param prefix the longest order found of the calls up to there, as positions of invocations
   * @param states possible states before {@code failing}, and why each of them rules it out; at
   *     most {@link #MAX_STATES}
   * @param alternatives the other calls that were in progress when {@code failing} completed
   * @param minimal a part of the history that is not linearizable either; no call can be removed
   *     from it without losing the violation, as far as the budget allowed to check
   */
  record Violation(
      Algorithm algorithm,
      @Nullable Object key,
      Call failing,
      List<Integer> prefix,
      List<PossibleState> states,
      List<Call> alternatives,
      History minimal)
      implements Verdict {
    /** The maximum number of states in the evidence. */
    public static final int MAX_STATES = 64;
  }

  /**
   * A possible state before the failing call.
   *
   * @param state as the model describes it
   * @param reason why the failing call is impossible in this state
   */
  record PossibleState(String state, String reason) {}

  /**
   * The checker reached no verdict, usually because the search gave up. This does not mean that the
   * history is linearizable.
   *
   * @param detail what ran out, how far the search came, and what may help
   */
  record Undecided(Algorithm algorithm, Cause cause, String detail) implements Verdict {}

  /** Why there is no verdict. */
  enum Cause {
    /** The time budget was used up. */
    TIME,
    /** The memory budget was used up. */
    MEMORY,
    /** The requested algorithm does not apply to this history. */
    NOT_APPLICABLE,
    /** The thread was interrupted. */
    INTERRUPTED,
    /** No call says anything about the object; see {@link Verdict#demanding}. */
    NOTHING_TO_JUDGE,
    /** The verdict depends on what nil means, and the model does not say; see {@link NilRead}. */
    AMBIGUOUS_NIL;

    /** The cause in words, such as {@code not applicable}. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }
}
