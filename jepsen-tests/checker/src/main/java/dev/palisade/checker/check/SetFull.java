package dev.palisade.checker.check;

import dev.palisade.checker.check.JudgedCalls.Others;
import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.value.Tagged;
import dev.palisade.checker.value.internal.Edn;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks a set whose elements are added by {@code add v} and read throughout by {@code read}. An
 * element is <em>known</em> once its add was acknowledged or a read has returned it. A read that
 * starts later and misses it is <em>stale</em> if another read that starts after it returns the
 * element; otherwise the element is <em>lost</em>. An element is <em>unexpected</em> in a read that
 * ended before any add of it began, unless that add failed, and <em>duplicated</em> in a read that
 * lists it twice.
 *
 * @param staleness whether stale reads are violations, as in a linearizable set
 * @param nilRead how to interpret a read that returns null: as an empty set, or as an unknown
 *     result
 */
public record SetFull(Staleness staleness, NilRead nilRead) implements HistoryCheck {
  /** How to treat stale reads. */
  public enum Staleness {
    ALLOWED,
    WRONG
  }

  /** An element, and where it became known. */
  private record Known(@Nullable Object element, int since, int line) {}

  private record Read(int begunAt, int endedAt, Set<@Nullable Object> elements, int line) {}

  /** Leaves the meaning of null {@linkplain NilRead#UNSPECIFIED unspecified}. */
  public SetFull(Staleness staleness) {
    this(staleness, NilRead.UNSPECIFIED);
  }

  @Override
  public String name() {
    return "set-full";
  }

  @Override
  public Report check(History history) {
    return NilReads.check(history, nilRead, List.of(), this::checkSkippingNil);
  }

  private Report checkSkippingNil(History history) {
    Report.Notes notes = new Report.Notes(name());
    Map<@Nullable Object, Integer> knownAt = new LinkedHashMap<>();
    Map<@Nullable Object, Integer> triedAt = new HashMap<>();
    List<Read> reads = new ArrayList<>();
    for (Call call : JudgedCalls.calls(history, notes, SetCheck.FUNCTIONS, Others.MATTER)) {
      if (!call.f().equals("read") && call.outcome() != Outcome.FAILED) {
        triedAt.merge(call.argument(), call.invokedAt(), Math::min);
      }
      if (call.outcome() != Outcome.OK) {
        continue;
      }
      int line = history.line(call.invokedAt());
      if (!call.f().equals("read")) {
        knownAt.merge(call.argument(), call.completedAt(), Math::min);
      } else if (call.result() != null) {
        Set<@Nullable Object> elements = SetCheck.elements(call.result());
        if (elements == null) {
          notes.notUnderstood(
              line, "read returned " + Edn.of(call.result()) + ", not a list of elements");
          continue;
        }
        reads.add(new Read(call.invokedAt(), call.completedAt(), elements, line));
        if (Tagged.untagged(call.result()) instanceof Collection<?> all
            && all.size() > elements.size()) {
          notes.invalid("duplicated", "the read of line " + line + " lists an element twice", line);
        }
        elements.forEach(each -> knownAt.merge(each, call.completedAt(), Math::min));
      }
    }
    reads.forEach(read -> unexpected(notes, triedAt, read));
    notes.count("elements", knownAt.size());
    notes.count("reads", reads.size());
    knownAt.forEach(
        (element, since) -> follow(notes, new Known(element, since, history.line(since)), reads));
    return notes.report();
  }

  private static void unexpected(
      Report.Notes notes, Map<@Nullable Object, Integer> triedAt, Read read) {
    for (Object element : read.elements) {
      if (triedAt.getOrDefault(element, Integer.MAX_VALUE) > read.endedAt) {
        notes.invalid(
            "unexpected",
            "%s is in the read of line %d, but no add that did not fail had begun"
                .formatted(Edn.of(element), read.line),
            read.line);
      }
    }
  }

  private void follow(Report.Notes notes, Known known, List<Read> reads) {
    Object element = known.element;
    Read lastMissing = null;
    Read lastPresent = null;
    for (Read read : reads) {
      if (read.begunAt > known.since && !read.elements.contains(element)) {
        lastMissing = read;
      } else if (read.elements.contains(element)) {
        lastPresent = read;
      }
    }
    notes.judged(lastMissing == null && lastPresent == null ? 0 : 1);
    if (lastMissing == null) {
      return;
    }
    if (lastPresent == null || lastPresent.begunAt < lastMissing.begunAt) {
      notes.invalid(
          "lost",
          Edn.of(element) + " was known but is missing from the read of line " + lastMissing.line,
          known.line,
          lastMissing.line);
    } else if (staleness == Staleness.WRONG) {
      notes.invalid(
          "stale",
          Edn.of(element) + " was known, and the read of line " + lastMissing.line + " is stale",
          known.line,
          lastMissing.line);
    } else {
      notes.count("stale", 1);
    }
  }
}
