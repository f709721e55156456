package dev.palisade.checker.check;

import dev.palisade.checker.check.JudgedCalls.Others;
import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.value.Tagged;
import dev.palisade.checker.value.internal.Edn;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a set whose elements are added by {@code add v} and read at the end by {@code read}. In
 * the last successful read, an acknowledged element that is missing is <em>lost</em>; one that was
 * never added is <em>unexpected</em>; one whose add crashed is <em>recovered</em>, which is
 * allowed. An element that was acknowledged only after that read began may be missing.
 *
 * @param nilRead how to interpret a read that returns null: as an empty set, or as an unknown
 *     result
 */
public record SetCheck(NilRead nilRead) implements HistoryCheck {
  /** Maelstrom adds an element by {@code broadcast}. */
  static final Set<String> FUNCTIONS = Set.of("add", "broadcast", "read");

  private record Added(Outcome outcome, int endedAt, int line) {
    /** An element may be added several times; the first acknowledged add counts. */
    Added orBetter(Added other) {
      boolean isEarlier = other.outcome == Outcome.OK && other.endedAt < endedAt;
      return (outcome == Outcome.OK && !isEarlier) || other.outcome == Outcome.FAILED
          ? this
          : other;
    }
  }

  private record Read(Set<@Nullable Object> elements, int begunAt, int line) {}

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public SetCheck() {
    this(NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "set";
  }

  @Override
  public Report check(History history) {
    return NilReads.check(history, nilRead, List.of(), this::checkSkippingNil);
  }

  private Report checkSkippingNil(History history) {
    Report.Notes notes = new Report.Notes(name());
    Map<@Nullable Object, Added> added = new LinkedHashMap<>();
    Read last = null;
    for (Call call : JudgedCalls.calls(history, notes, FUNCTIONS, Others.MATTER)) {
      int line = history.line(call.invokedAt());
      if (!call.f().equals("read")) {
        added.merge(
            call.argument(), new Added(call.outcome(), call.completedAt(), line), Added::orBetter);
      } else if (call.outcome() == Outcome.OK && call.result() != null) {
        Set<@Nullable Object> elements = elements(call.result());
        last = elements == null ? null : new Read(elements, call.invokedAt(), line);
        if (elements == null) {
          notes.notUnderstood(
              line, "read returned " + Edn.of(call.result()) + ", not a list of elements");
        }
      }
    }
    if (last == null) {
      notes.unknown(
          "no read", "no read succeeded, so it is unknown whether added elements are lost");
      return notes.report();
    }
    judge(notes, added, last);
    return notes.report();
  }

  private static void judge(Report.Notes notes, Map<@Nullable Object, Added> added, Read last) {
    notes.judged(last.elements.size());
    added.forEach(
        (element, add) -> {
          boolean present = last.elements.contains(element);
          if (!present && add.outcome == Outcome.OK && add.endedAt > last.begunAt) {
            notes.count("acknowledged after the last read began", 1);
            return;
          }
          notes.judged(add.outcome == Outcome.UNKNOWN ? 0 : 1);
          switch (add.outcome) {
            case OK -> {
              notes.count("acknowledged", 1);
              if (!present) {
                notes.invalid(
                    "lost", Edn.of(element) + " was acknowledged but is lost", add.line, last.line);
              }
            }
            case UNKNOWN -> notes.count(present ? "recovered" : "unknown and absent", 1);
            case FAILED -> {
              if (present) {
                notes.invalid(
                    "failed but present",
                    Edn.of(element) + " is present although its add failed",
                    add.line,
                    last.line);
              }
            }
          }
        });
    for (Object element : last.elements) {
      if (!added.containsKey(element)) {
        notes.invalid("unexpected", Edn.of(element) + " is present but was never added", last.line);
      }
    }
  }

  /** The elements of a result; null if it is not a collection. */
  static @Nullable Set<@Nullable Object> elements(@Nullable Object answer) {
    return Tagged.untagged(answer) instanceof Collection<?> collection
        ? new HashSet<>(collection)
        : null;
  }
}
