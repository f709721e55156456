package dev.palisade.harness.run;

import static dev.palisade.checker.history.OpType.INVOKE;
import static dev.palisade.checker.history.OpType.OK;

import dev.palisade.checker.Linearizability;
import dev.palisade.checker.Verdict;
import dev.palisade.checker.Verdict.Linearizable;
import dev.palisade.checker.Verdict.Undecided;
import dev.palisade.checker.Verdict.Violation;
import dev.palisade.checker.check.HistoryCheck;
import dev.palisade.checker.check.Report;
import dev.palisade.checker.check.Stats;
import dev.palisade.checker.check.TotalQueue;
import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.generate.Fault;
import dev.palisade.checker.generate.Histories;
import dev.palisade.checker.generate.Shape;
import dev.palisade.checker.generate.Workloads;
import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.model.Model;
import dev.palisade.checker.model.Register;
import dev.palisade.checker.model.Step;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Compiles the Java example of docs/internals/checker.md ({@link #smallHistory}) and one of
 * docs/build/testing-another-system.md ({@link #phases}). The other examples are on no page.
 */
final class CheckerSnippets {
  private CheckerSnippets() {}

  static void smallHistory() {
    History history =
        History.of(
            List.of(
                Op.of(0, INVOKE, "write", 1L),
                Op.of(1, INVOKE, "read", null),
                Op.of(1, OK, "read", 1L),
                Op.of(2, INVOKE, "read", null),
                Op.of(2, OK, "read", 0L),
                Op.of(0, OK, "write", 1L)));

    Verdict verdict =
        Linearizability.of(new Register(0L)).timeout(Duration.ofSeconds(20)).check(history);
    switch (verdict) {
      case Linearizable yes -> System.out.println("possible in this order: " + yes.order());
      case Violation no -> System.out.println(no.failing() + " is impossible: " + no.states());
      case Undecided unknown -> System.out.println("undecided: " + unknown.detail());
    }
  }

  record Toggle() implements Model<Boolean> {
    @Override
    public String name() {
      return "toggle";
    }

    @Override
    public Boolean initial() {
      return false;
    }

    @Override
    public Step<Boolean> step(Boolean on, Call call) {
      return call.result() == null || call.result().equals(!on)
          ? Step.next(!on)
          : Step.impossible("toggles to " + call.result() + ", but it is " + on);
    }
  }

  static Report check(Path path) throws IOException {
    Report report =
        HistoryCheck.all(new Stats(), new TotalQueue()).check(HistoryFormat.EDN.read(path));
    return report;
  }

  static void generate() {
    var histories = new Histories<>(new Register(null), Workloads.register());
    History legal = histories.legal(new Shape(1000, 20, 0.01), 7);
    Optional<History> stale = histories.faulty(new Shape(10, 3, 0.1), Fault.STALE_READ, 7);
    stale.ifPresent(it -> System.out.println(histories.label(it, Optional.of(Fault.STALE_READ))));
    System.out.println(legal);
  }

  static Generator phases(long seed, Generator reads, Generator writes, List<Operation> lastReads) {
    return Generators.phases(
        List.of(
            Generators.timeLimit(
                Duration.ofMinutes(5),
                Generators.stagger(
                    seed, Duration.ofMillis(10), Generators.mix(seed, List.of(reads, writes)))),
            Generators.eachUntilOk(lastReads)));
  }
}
