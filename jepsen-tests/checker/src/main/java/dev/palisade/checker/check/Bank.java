package dev.palisade.checker.check;

import dev.palisade.checker.check.JudgedCalls.Others;
import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.value.Ratio;
import dev.palisade.checker.value.Tagged;
import dev.palisade.checker.value.internal.Edn;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that transfers between accounts keep the total: the balances of every {@code read}, a map
 * by account, must add up to it. The results of {@code transfer} are not checked.
 *
 * @param total over all accounts
 * @param negative whether balances may be below 0
 * @param nilRead how to interpret a read that returns null: as a bank without accounts, or as an
 *     unknown result
 */
public record Bank(long total, Negative negative, NilRead nilRead) implements HistoryCheck {
  /** Whether balances may be below 0. */
  public enum Negative {
    ALLOWED,
    WRONG
  }

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public Bank(long total, Negative negative) {
    this(total, negative, NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "bank";
  }

  @Override
  public Report check(History history) {
    return NilReads.check(history, nilRead, Map.of(), this::checkSkippingNil);
  }

  private Report checkSkippingNil(History history) {
    Report.Notes notes = new Report.Notes(name());
    for (Call call : JudgedCalls.calls(history, notes, Set.of("read", "transfer"), Others.MATTER)) {
      if (call.f().equals("read") && call.outcome() == Outcome.OK && call.result() != null) {
        judge(notes, history.line(call.completedAt()), Tagged.untagged(call.result()));
      }
    }
    return notes.report();
  }

  private void judge(Report.Notes notes, int line, @Nullable Object read) {
    if (!(read instanceof Map<?, ?> balances)) {
      notes.unknown("no balances", "the read of line " + line + " is not a map of balances");
      return;
    }
    notes.count("reads", 1);
    notes.judged(1);
    Ratio sum = Ratio.ZERO;
    for (Map.Entry<?, ?> account : balances.entrySet()) {
      String of = "line " + line + ": account " + Edn.of(account.getKey());
      Ratio balance = Ratio.of(account.getValue());
      if (account.getValue() == null) {
        notes.invalid("no number", of + " does not hold a number", line);
        return;
      }
      if (balance == null) {
        notes.notUnderstood(
            line, "account " + Edn.of(account.getKey()) + " holds " + Edn.of(account.getValue()));
        return;
      }
      sum = sum.plus(balance);
      if (balance.signum() < 0 && negative == Negative.WRONG) {
        notes.invalid("negative", of + " is at " + balance, line);
      }
    }
    if (!sum.equals(Ratio.of(total))) {
      notes.invalid(
          "wrong total",
          "line %d: the balances add up to %s, not %d".formatted(line, sum, total),
          line);
    }
  }
}
