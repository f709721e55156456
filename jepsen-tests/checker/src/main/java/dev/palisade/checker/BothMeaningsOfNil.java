package dev.palisade.checker;

import dev.palisade.checker.Linearizability.Evidence;
import dev.palisade.checker.Linearizability.Options;
import dev.palisade.checker.Verdict.Cause;
import dev.palisade.checker.Verdict.Linearizable;
import dev.palisade.checker.Verdict.Undecided;
import dev.palisade.checker.Verdict.Violation;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.NotUnderstoodException;
import dev.palisade.checker.model.Model;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks a history for which nobody chose what nil means, and gives only a verdict that holds for
 * both meanings.
 *
 * <p>An unknown result allows every order that an absent value allows. So a history that is
 * linearizable with absent values needs no second search, and a violation with unknown results is
 * one in any case.
 */
final class BothMeaningsOfNil<S> {
  private static final String CHOOSE =
      "choose with --nil-read unknown or absent, or give the model a NilRead";

  private final Model<S> absent;
  private final Model<S> unknown;
  private final Options options;
  private final History history;
  private final long beganNanos = System.nanoTime();

  private BothMeaningsOfNil(Model<S> absent, Model<S> unknown, Options options, History history) {
    this.absent = absent;
    this.unknown = unknown;
    this.options = options;
    this.history = history;
  }

  /** Empty if the meaning was chosen, or if no result has a nil. */
  static <S> Optional<Verdict> check(Model<S> model, Options options, History history) {
    return model
        .withNilUnknown()
        .filter(unknown -> history.calls().stream().anyMatch(call -> hasNil(call.result())))
        .map(unknown -> new BothMeaningsOfNil<>(model, unknown, options, history).run());
  }

  private static boolean hasNil(@Nullable Object result) {
    return result == null
        || (result instanceof List<?> parts && parts.stream().anyMatch(BothMeaningsOfNil::hasNil));
  }

  private Verdict run() {
    String ifAbsent;
    try {
      Verdict verdict = search(absent, Evidence.FAILING_CALL);
      if (!(verdict instanceof Violation violation)) {
        return verdict;
      }
      ifAbsent =
          "no order explains the call on line " + history.line(violation.failing().invokedAt());
    } catch (NotUnderstoodException e) {
      ifAbsent = "a call is not understood (" + e.getMessage() + ")";
    }
    return switch (search(unknown, options.evidence())) {
      case Violation violation -> violation;
      case Linearizable linearizable ->
          new Undecided(
              linearizable.algorithm(),
              Cause.AMBIGUOUS_NIL,
              "the history is linearizable if nil is an unknown result; if nil is an absent value, %s; %s"
                  .formatted(ifAbsent, CHOOSE));
      case Undecided(var algorithm, var cause, var detail) ->
          new Undecided(
              algorithm,
              cause,
              "%s if nil is an unknown result; if nil is an absent value, %s; %s"
                  .formatted(detail, ifAbsent, CHOOSE));
    };
  }

  /** Both searches share the time. */
  private Verdict search(Model<S> model, Evidence evidence) {
    long left = options.timeout().toNanos() - (System.nanoTime() - beganNanos);
    Options rest =
        new Options(
            options.algorithm(),
            Duration.ofNanos(Math.max(1, left)),
            options.memoryBytes(),
            options.threads(),
            evidence);
    return new Check<>(model, rest, history).run();
  }
}
