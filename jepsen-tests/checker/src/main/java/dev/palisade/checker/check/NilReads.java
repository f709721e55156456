package dev.palisade.checker.check;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.history.OpType;
import dev.palisade.checker.model.NilRead;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Gives reads of nil their meaning, for checks that have no model. */
final class NilReads {
  private NilReads() {}

  /**
   * Judges a history by a rule that skips reads of nil.
   *
   * @param empty what such a read has seen if nil is an absent value, such as an empty list
   */
  static Report check(
      History history, NilRead meaning, Object empty, Function<History, Report> rule) {
    if (IntStream.range(0, history.size()).noneMatch(at -> isNilRead(history, at))) {
      return rule.apply(history);
    }
    return switch (meaning) {
      case UNKNOWN -> rule.apply(history);
      case ABSENT -> rule.apply(withNilAs(empty, history));
      case UNSPECIFIED -> agreed(rule.apply(withNilAs(empty, history)), rule.apply(history));
    };
  }

  /** The result that holds for both meanings, or else an unknown one that says how to choose. */
  static Report agreed(Report ifAbsent, Report ifUnknown) {
    if (ifAbsent.result() == ifUnknown.result()) {
      return ifUnknown;
    }
    Report.Notes notes = new Report.Notes(ifUnknown.check());
    notes.unknown(
        "ambiguous nil",
        ("ambiguous nil: if nil is an unknown result, %s; if nil is an absent value, %s; choose"
                + " with --nil-read unknown or absent, or pass a NilRead")
            .formatted(summary(ifUnknown), summary(ifAbsent)));
    return notes.report();
  }

  private static String summary(Report report) {
    return report.isValid() ? "nothing is wrong" : report.findings().getFirst();
  }

  private static boolean isNilRead(History history, int at) {
    return history.type(at) == OpType.OK
        && history.f(at).equals("read")
        && history.value(at) == null;
  }

  private static History withNilAs(Object empty, History history) {
    History.Builder builder = History.builderLike(history);
    for (int at = 0; at < history.size(); at++) {
      Op op = history.op(at);
      builder.add(
          history.line(at),
          isNilRead(history, at)
              ? new Op(
                  op.index(),
                  op.process(),
                  op.type(),
                  op.f(),
                  op.key(),
                  empty,
                  op.timeNanos(),
                  op.extra())
              : op);
    }
    return builder.build();
  }
}
