package dev.palisade.checker.check;

import dev.palisade.checker.check.JudgedCalls.Others;
import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.OpType;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.value.Ratio;
import dev.palisade.checker.value.internal.Edn;
import java.util.Set;

/**
 * Checks a counter that starts at 0, with {@code add n} and {@code read}. A read must return at
 * least the sum of the adds that had certainly taken effect when it started, and at most the sum of
 * those that may have taken effect when it ended. Numbers of any kind are added exactly.
 *
 * @param nilRead how to interpret a read that returns null: as 0, or as an unknown result
 */
public record CounterBounds(NilRead nilRead) implements HistoryCheck {
  private static final String ADD = "add";

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public CounterBounds() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "counter";
  }

  @Override
  public Report check(History history) {
    return NilReads.check(history, nilRead, 0L, this::checkSkippingNil);
  }

  private Report checkSkippingNil(History history) {
    Report.Notes notes = new Report.Notes(name());
    for (Call call : JudgedCalls.calls(history, notes, Set.of(ADD, "read"), Others.MATTER)) {
      boolean counts = call.f().equals(ADD) && call.outcome() != Outcome.FAILED;
      if (counts && Ratio.of(call.argument()) == null) {
        notes.notUnderstood(
            history.line(call.invokedAt()),
            "add " + Edn.of(call.argument()) + " does not add a number");
      }
    }
    new Bounds(history, notes).follow();
    return notes.report();
  }

  /** The lower and upper bound of the count, from event to event. */
  private static final class Bounds {
    private final History history;
    private final Report.Notes notes;
    private final Ratio[] lowestBefore;
    private final Ratio[] highestBefore;
    private Ratio lowest = Ratio.ZERO;
    private Ratio highest = Ratio.ZERO;

    Bounds(History history, Report.Notes notes) {
      this.history = history;
      this.notes = notes;
      this.lowestBefore = new Ratio[history.size()];
      this.highestBefore = new Ratio[history.size()];
    }

    void follow() {
      for (int at = 0; at < history.size(); at++) {
        lowestBefore[at] = lowest;
        highestBefore[at] = highest;
        OpType type = history.type(at);
        int partner = history.partner(at);
        if (history.f(at).equals(ADD)) {
          if (type == OpType.INVOKE && !fails(at)) {
            highest = highest.plus(above(amount(at)));
            lowest = lowest.plus(below(amount(at)));
          } else if (type == OpType.OK) {
            lowest = lowest.plus(above(amount(partner)));
            highest = highest.plus(below(amount(partner)));
          }
        } else if (history.f(at).equals("read") && type == OpType.OK && history.value(at) != null) {
          judge(at, partner);
        }
      }
    }

    private void judge(int at, int invokedAt) {
      Ratio read = Ratio.of(history.value(at));
      if (read == null) {
        notes.notUnderstood(
            history.line(at),
            "read returned " + Edn.of(history.value(at)) + ", which is not a number");
        return;
      }
      notes.count("reads", 1);
      notes.judged(1);
      // The read saw the count at one instant while it was open.
      Ratio least = lowestBefore[at];
      Ratio most = highestBefore[at];
      for (int open = invokedAt + 1; open < at; open++) {
        least = least.compareTo(lowestBefore[open]) <= 0 ? least : lowestBefore[open];
        most = most.compareTo(highestBefore[open]) >= 0 ? most : highestBefore[open];
      }
      if (read.compareTo(least) < 0 || read.compareTo(most) > 0) {
        notes.invalid(
            "wrong",
            "the read of line %d returned %s; expected %s to %s"
                .formatted(history.line(at), read, least, most),
            history.line(at));
      }
    }

    private boolean fails(int invocation) {
      int end = history.partner(invocation);
      return end != History.NONE && history.type(end) == OpType.FAIL;
    }

    private Ratio amount(int invocation) {
      Ratio amount = Ratio.of(history.callInvokedAt(invocation).argument());
      return amount == null ? Ratio.ZERO : amount;
    }

    private static Ratio above(Ratio amount) {
      return amount.signum() > 0 ? amount : Ratio.ZERO;
    }

    private static Ratio below(Ratio amount) {
      return amount.signum() < 0 ? amount : Ratio.ZERO;
    }
  }
}
