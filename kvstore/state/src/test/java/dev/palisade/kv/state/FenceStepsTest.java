package dev.palisade.kv.state;

import static dev.palisade.kv.state.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

class FenceStepsTest {
  private static final Step PUT = new Step.Put(bytes("a"), bytes("1"), 0L, false);

  private final TestMachine store = new TestMachine().atLevel(FeatureLevel.ONE_TRANSACTION);

  @Test
  void theStateAsOfATokenIncludesTheWritesThatReleasedIt() {
    Guard token = new Guard("job", store.grant("job", "a"));

    store.run(txn(new Step.ReleaseFence(token), PUT));
    store.run(TestMachine.put("a", "2"));

    assertThat(store.value("a", new Query.At.Token(token))).isEqualTo("1");
  }

  @Test
  void aFenceThatCannotBeTakenUndoesAllOtherSteps() {
    Guard mine = new Guard("mine", store.grant("mine", "a"));
    long newest = store.grant("held", "b");
    long lease = ((Outcome.LeaseGranted) store.run(new Command.GrantLease(60_000))).lease();

    Outcome outcome =
        store.run(txn(PUT, new Step.ReleaseFence(mine), new Step.TakeFence("held", "a", lease)));

    assertThat(outcome).extracting("reason").isEqualTo(Outcome.Fenced.Reason.HELD);
    assertThat(store.value("a")).isEqualTo("-");
    assertThat(store.machine.refusalOf(List.of(mine))).isNull();
    assertThat(store.machine.revision()).isEqualTo(newest);
  }

  @Test
  void aRepetitionGetsTheFirstToken() {
    long session = store.openSession();
    Command take = txn(PUT, new Step.TakeFence("job", "a", 0));
    Outcome first = store.run(session, 1, take);
    store.reopen();

    assertThat(store.run(session, 1, take)).isEqualTo(first);
    assertThat(((Outcome.TxnDone) first).root().results().getLast())
        .isEqualTo(new StepResult.Fence(3, "a", 3));
  }

  @Test
  void belowItsFeatureLevelSuchAnEntryChangesNothing() {
    TestMachine old = new TestMachine().atLevel(FeatureLevel.ANY_NODE);

    assertThat(old.run(txn(PUT, new Step.GetFence("job")))).isInstanceOf(Outcome.Invalid.class);
    assertThat(old.value("a")).isEqualTo("-");
  }

  private static Command txn(Step... steps) {
    return new Command.Txn(
        new Step.Choice(List.of(), List.of(steps), List.of()), List.of(), Dialect.WHOLE);
  }
}
