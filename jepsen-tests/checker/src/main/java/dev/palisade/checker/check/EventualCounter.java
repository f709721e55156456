package dev.palisade.checker.check;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.value.internal.Edn;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks a counter that only has to converge, as Maelstrom's do. Each final read must return the
 * sum of all acknowledged adds and of some of those with an unknown outcome. The final reads have
 * the field {@code final?}. If none has, they are the last calls of their processes that began
 * after all adds.
 *
 * @param nilRead how to interpret a read that returns null: as 0, or as an unknown result
 */
record EventualCounter(NilRead nilRead) implements HistoryCheck {
  /** It keeps one bit for each possible sum. */
  private static final long MOST_SUMS = 1 << 22;

  @Override
  public String name() {
    return "eventual-counter";
  }

  @Override
  public Report check(History history) {
    return NilReads.check(history, nilRead, 0L, this::checkSkippingNil);
  }

  private Report checkSkippingNil(History history) {
    Report.Notes notes = new Report.Notes(name());
    List<Call> calls =
        JudgedCalls.calls(history, notes, Set.of("add", "read"), JudgedCalls.Others.MATTER);
    BigInteger least = BigInteger.ZERO;
    BigInteger sums = BigInteger.ONE; // Bit n: the count may be n above the least.
    for (Call call : calls) {
      if (!isAdd(call)) {
        continue;
      }
      int line = history.line(call.invokedAt());
      if (!(call.argument() instanceof Long amount)) {
        notes.notUnderstood(line, "add " + Edn.of(call.argument()) + " does not add an integer");
      } else if (call.outcome() == Outcome.OK) {
        least = least.add(BigInteger.valueOf(amount));
      } else if (Math.abs(amount.doubleValue()) + sums.bitLength() > MOST_SUMS) {
        notes.notUnderstood(
            line, "the adds with an unknown outcome exceed " + MOST_SUMS + " in all");
      } else {
        least = least.add(BigInteger.valueOf(Math.min(0, amount)));
        sums = sums.or(sums.shiftLeft(Math.abs(amount.intValue())));
      }
    }
    for (Call read : finalReads(history, calls, notes)) {
      judge(read, history.line(read.completedAt()), least, sums, notes);
    }
    return notes.report();
  }

  private static void judge(
      Call read, int line, BigInteger least, BigInteger sums, Report.Notes notes) {
    if (!(read.result() instanceof Long count)) {
      notes.notUnderstood(
          line, "read returned " + Edn.of(read.result()) + ", which is not an integer");
      return;
    }
    notes.count("final reads", 1);
    notes.judged(1);
    BigInteger above = BigInteger.valueOf(count).subtract(least);
    if (above.signum() < 0
        || above.bitLength() >= Integer.SIZE
        || !sums.testBit(above.intValue())) {
      BigInteger most = least.add(BigInteger.valueOf(sums.bitLength() - 1L));
      notes.invalid(
          "wrong",
          "the final read of line %d returned %d; expected %s"
              .formatted(
                  line,
                  count,
                  most.equals(least)
                      ? least
                      : "one of the %d sums that the unknown adds allow between %s and %s"
                          .formatted(sums.bitCount(), least, most)),
          line);
    }
  }

  private static List<Call> finalReads(History history, List<Call> calls, Report.Notes notes) {
    List<Call> marked = new ArrayList<>();
    Map<Integer, Call> last = new LinkedHashMap<>();
    int addsEnd = -1;
    for (Call call : calls) {
      last.put(call.process(), call);
      if (isAdd(call)) {
        addsEnd = Math.max(addsEnd, Math.max(call.invokedAt(), history.partner(call.invokedAt())));
      } else if (Objects.equals(history.op(call.invokedAt()).extra().get("final?"), true)) {
        marked.add(call);
      }
    }
    int after = addsEnd;
    if (!marked.isEmpty() && marked.getFirst().invokedAt() < after) {
      int line = history.line(marked.getFirst().invokedAt());
      notes.unknown("early", "the final read of line " + line + " began before all adds had ended");
    }
    return (marked.isEmpty() ? last.values() : marked)
        .stream()
            .filter(call -> call.invokedAt() > after)
            .filter(call -> call.outcome() == Outcome.OK && call.result() != null)
            .toList();
  }

  private static boolean isAdd(Call call) {
    return call.f().equals("add") && call.outcome() != Outcome.FAILED;
  }
}
