package dev.palisade.checker.check;

import dev.palisade.checker.check.JudgedCalls.Others;
import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.value.Ratio;
import dev.palisade.checker.value.internal.Edn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the numbers one process reads from a key never decrease, such as revisions. Other
 * functions do not count.
 *
 * @param nilRead how to interpret a read that returns null: as 0, or as an unknown result
 */
public record MonotonicReads(NilRead nilRead) implements HistoryCheck {
  private record Reader(int process, @Nullable Object key) {}

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public MonotonicReads() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "monotonic-reads";
  }

  @Override
  public Report check(History history) {
    return NilReads.check(history, nilRead, 0L, this::checkSkippingNil);
  }

  private Report checkSkippingNil(History history) {
    Report.Notes notes = new Report.Notes(name());
    Map<Reader, Ratio> highest = new HashMap<>();
    List<Call> reads = JudgedCalls.calls(history, notes, Set.of("read"), Others.DO_NOT_MATTER);
    for (Call call : reads) {
      if (call.outcome() != Outcome.OK || call.result() == null) {
        continue;
      }
      int line = history.line(call.completedAt());
      Ratio read = Ratio.of(call.result());
      if (read == null) {
        notes.notUnderstood(
            line, "read returned " + Edn.of(call.result()) + ", which is not a number");
        continue;
      }
      notes.count("reads", 1);
      notes.judged(1);
      Reader reader = new Reader(call.process(), call.key());
      Ratio before = highest.getOrDefault(reader, read);
      highest.put(reader, before.compareTo(read) > 0 ? before : read);
      if (before.compareTo(read) > 0) {
        notes.invalid(
            "went back",
            "line %d: process %s reads %s%s after it had read %s"
                .formatted(
                    line,
                    history.processName(call.process()),
                    read,
                    call.key() == null ? "" : " of key " + Edn.of(call.key()),
                    before));
      }
    }
    return notes.report();
  }
}
