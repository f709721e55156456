package dev.palisade.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.model.CasRegister;
import dev.palisade.checker.model.Counter;
import dev.palisade.checker.model.ElementSet;
import dev.palisade.checker.model.FencedRegister;
import dev.palisade.checker.model.FifoQueue;
import dev.palisade.checker.model.KeyValue;
import dev.palisade.checker.model.Model;
import dev.palisade.checker.model.Models;
import dev.palisade.checker.model.MultiRegister;
import dev.palisade.checker.model.NilRead;
import dev.palisade.checker.model.Register;
import dev.palisade.checker.model.Stack;
import dev.palisade.checker.model.Transactions;
import dev.palisade.checker.model.UnorderedQueue;
import dev.palisade.checker.model.VersionedRegister;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verdicts of models for which nobody chose what nil means. */
class UnspecifiedNilTest {
  private static final String LOST =
      "[0 :invoke :write 1] [0 :ok :write 1]\n[0 :invoke :read nil] [0 :ok :read nil]\n";

  private static Verdict check(Model<?> model, String events) {
    return Linearizability.of(model).check(HistoryFormat.EDN.parse(events));
  }

  private static void assertAmbiguous(Verdict verdict, String where) {
    assertThat(verdict)
        .isInstanceOfSatisfying(
            Verdict.Undecided.class,
            undecided -> {
              assertThat(undecided.cause()).isEqualTo(Verdict.Cause.AMBIGUOUS_NIL);
              assertThat(undecided.detail()).contains(where, "--nil-read", "NilRead");
            });
  }

  @Test
  void noModelChoosesByDefault() {
    List<Model<?>> models =
        List.of(
            new Register(0L),
            new CasRegister(0L),
            new VersionedRegister(0L),
            new MultiRegister(Map.of()),
            new ElementSet(),
            new UnorderedQueue(),
            new FifoQueue(),
            new Stack(),
            new Counter(),
            new KeyValue(),
            new FencedRegister(),
            new Transactions());
    assertThat(models).allMatch(model -> model.withNilUnknown().isPresent());
    for (String name : Models.names()) {
      assertThat(Models.named(name, Models.Parameters.STANDARD).withNilUnknown().isPresent())
          .as(name)
          .isEqualTo(Models.parametersOf(name).contains(Models.Parameter.NIL_READ));
    }
  }

  @Test
  void aLostValueIsUndecidedUntilAMeaningIsChosen() {
    assertAmbiguous(check(new Register(0L), LOST), "line 2");
    assertAmbiguous(check(new Register(null), LOST), "line 2");
    assertThat(check(new Register(0L, NilRead.ABSENT), LOST)).isInstanceOf(Verdict.Violation.class);
    assertThat(check(new Register(0L, NilRead.UNKNOWN), LOST))
        .isInstanceOf(Verdict.Linearizable.class);
  }

  @Test
  void aCounterThatReadsNilSaysHowToChoose() {
    assertAmbiguous(check(new Counter(), LOST.replace(":write", ":add")), "not an integer");
  }

  @Test
  void aViolationThatHoldsForBothMeaningsIsProvedWithoutNil() {
    assertThat(check(new Register(0L), LOST + "[0 :invoke :read nil] [0 :ok :read 2]"))
        .isInstanceOfSatisfying(
            Verdict.Violation.class,
            violation -> assertThat(violation.failing().result()).isEqualTo(2L));
  }
}
