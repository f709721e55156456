package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.delete;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Invalid;
import dev.palisade.kv.state.command.Outcome.OverQuota;
import dev.palisade.kv.state.command.Outcome.PutDone;
import dev.palisade.kv.state.command.Outcome.QuotaSet;
import dev.palisade.kv.state.command.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@link TestMachine} recounts the usage of every quota after each command. */
class QuotasTest {
  private final TestMachine kv = new TestMachine();

  @Test
  void aPutThatWouldExceedTheQuotaIsRefusedWithTheEvidence() {
    kv.run(put("t/a", "12345"));
    assertThat(set("t/", 16)).isEqualTo(new QuotaSet(8, true));

    OverQuota refusal = (OverQuota) kv.run(put("t/b", "123456"));

    assertThat(refusal).usingRecursiveComparison().isEqualTo(new OverQuota(bytes("t/"), 8, 16, 9));
    assertThat(kv.get("t/b")).isNull();
    assertThat(kv.run(put("t/b", "12345"))).isInstanceOf(PutDone.class);
    assertThat(kv.run(put("u/b", "outside"))).isInstanceOf(PutDone.class);
  }

  @Test
  void deletionsAndSmallerValuesWorkBeyondTheLimit() {
    kv.run(put("t/a", "12345"));
    kv.run(put("t/b", "12345"));
    set("t/", 3);

    assertThat(kv.run(put("t/a", "1234"))).isInstanceOf(PutDone.class);
    assertThat(kv.run(put("t/a", "4321"))).isInstanceOf(PutDone.class);
    assertThat(kv.run(put("t/a", "12345"))).isInstanceOf(OverQuota.class);
    assertThat(kv.run(delete("t/b"))).isInstanceOf(Outcome.DeleteDone.class);
    assertThat(kv.machine.quotas().getFirst().usedBytes()).isEqualTo(7);
  }

  @Test
  void aTransactionCountsByWhatItLeaves() {
    kv.run(put("t/a", "12345"));
    set("t/", 8);
    Step gone = new Step.Delete(Command.KeyRange.ofKey(bytes("t/a")), false);
    Step back = new Step.Put(bytes("t/b"), bytes("54321"), 0L, false);

    assertThat(
            kv.run(
                new Command.Txn(
                    new Step.Choice(List.of(), List.of(back), List.of()), List.of(), Dialect.FLAT)))
        .isInstanceOf(OverQuota.class);
    assertThat(
            kv.run(
                new Command.Txn(
                    new Step.Choice(List.of(), List.of(back, gone), List.of()),
                    List.of(),
                    Dialect.FLAT)))
        .isInstanceOf(Outcome.TxnDone.class);
  }

  @Test
  void theEndOfALeaseGivesItsBytesBack() {
    long lease = ((Outcome.LeaseGranted) kv.run(new Command.GrantLease(1_000))).lease();
    set("", 100);
    kv.run(new Command.Put(bytes("a"), bytes("12345"), List.of(), false, lease));
    assertThat(kv.machine.quotas().getFirst().usedBytes()).isEqualTo(6);

    kv.run(new Command.RevokeLease(lease, List.of()));

    assertThat(kv.machine.quotas().getFirst().usedBytes()).isZero();
  }

  @Test
  void quotasOutliveARestart() {
    set("t/", 5);
    kv.run(put("t/a", "1"));
    kv.reopen();

    assertThat(kv.run(put("t/b", "1"))).isInstanceOf(OverQuota.class);
    assertThat(kv.run(new Command.RemoveQuota(bytes("t/")))).isEqualTo(new Outcome.QuotaRemoved());
    assertThat(kv.run(new Command.RemoveQuota(bytes("t/")))).isInstanceOf(Invalid.class);
    kv.reopen();
    assertThat(kv.run(put("t/b", "1"))).isInstanceOf(PutDone.class);
  }

  /** Writes before and after the place that the count has reached must be counted once each. */
  @Test
  void manyKeysAreCountedInStepsWhileWritesContinue() {
    List<Command> puts = new ArrayList<>();
    for (int i = 0; i < 25_000; i++) {
      puts.add(put("t/%05d".formatted(i), "1"));
    }
    kv.runTogether(puts.toArray(Command[]::new));
    while (kv.machine.revision() <= puts.size()) {
      int done = (int) kv.machine.revision() - 1;
      kv.runTogether(puts.subList(done, puts.size()).toArray(Command[]::new));
    }

    assertThat(set("t/", 1)).isEqualTo(new QuotaSet(80_000, false));
    assertThat(kv.run(put("t/00000", "12"))).as("not in force").isInstanceOf(PutDone.class);
    kv.run(put("t/20000", "12"));
    kv.run(delete("t/10000"));
    kv.run(delete("t/00001"));
    assertThat(set("t/", 1)).isEqualTo(new QuotaSet(2 * 80_000 - 8 + 2, false));
    kv.reopen();
    assertThat(set("t/", 1)).isEqualTo(new QuotaSet(25_000 * 8 - 2 * 8 + 2, true));
    assertThat(kv.run(put("t/00000", "123"))).isInstanceOf(OverQuota.class);
  }

  @Test
  void theNumberOfQuotasIsLimitedInTotalAndForEachKey() {
    for (int depth = 1; depth <= 8; depth++) {
      assertThat(set("x".repeat(depth), 1)).isInstanceOf(QuotaSet.class);
    }
    assertThat(set("x".repeat(9), 1)).isInstanceOf(Invalid.class);
    assertThat(set("", 1)).as("counts the same keys").isInstanceOf(Invalid.class);
    for (int i = 8; i < 1_000; i++) {
      assertThat(set("q" + i + "/", 1)).isInstanceOf(QuotaSet.class);
    }
    assertThat(set("one more", 1)).isInstanceOf(Invalid.class);
    assertThat(set("q8/", 2)).as("an existing one").isInstanceOf(QuotaSet.class);
    assertThat(set("y".repeat(257), 1)).isInstanceOf(Invalid.class);
  }

  private Outcome set(String prefix, long limitBytes) {
    return kv.run(new Command.SetQuota(bytes(prefix), limitBytes));
  }
}
