package dev.palisade.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.lease.LeasesAhead;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.raft.Entry;
import dev.palisade.raft.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What need not wait for long entries. Here, work is long from 100 keys on. */
class LongWorkTest {
  private static final Request PUT = new Request(null, TestMachine.put("a", "1"));

  private final TestMachine kv = new TestMachine().atLevel(FeatureLevel.newest());

  LongWorkTest() {
    kv.machine = new KvStateMachine(kv.store, Bounds.STANDARD, new StateSizes(1 << 20, 0, 100));
    kv.run(new Command.GrantLeaseAs(7, 5_000));
    kv.runTogether(
        IntStream.range(100, 600)
            .mapToObj(
                i -> new Command.Put(TestMachine.bytes("k" + i), new byte[0], List.of(), false, 7))
            .toArray(Command[]::new));
  }

  @Test
  void aCallEndsOnceItsEntriesHavePassedManyKeysTogether() {
    Request narrow = compareBelow("k160");

    assertThat(kv.machine.apply(entries(narrow, narrow, narrow))).hasSize(2);
  }

  @Test
  void aWideCompareHasACallOfItsOwn() {
    Request wide = compareBelow("l").with(new Request.Room(0, 1 << 20));

    assertThat(kv.machine.apply(entries(PUT, wide, PUT))).hasSize(1);
    assertThat(kv.machine.apply(entries(wide, PUT))).hasSize(1);
  }

  @Test
  void theRenewalOfALeaseNeedNotWaitWhileItsKeysAreDeleted() {
    List<Entry> revoke = entries(new Request(null, new Command.RevokeLease(7, List.of())));
    kv.machine.preview(revoke);
    assertThat(kv.machine.mayChangeSoon(Caller.STRANGER, List.of(7L))).isTrue();
    List<Boolean> hasEnded = new ArrayList<>();

    kv.machine.apply(
        revoke,
        () ->
            hasEnded.add(
                kv.machine.ownership().lease(7) == null
                    && !kv.machine.mayChangeSoon(Caller.STRANGER, List.of(7L))));

    assertThat(hasEnded).containsOnly(true);
  }

  @Test
  void aRenewalWaitsOnlyForChangesOfItsCallersRights() {
    Policy policy =
        new Policy(
            true,
            new TreeMap<>(),
            new TreeMap<>(Map.of("app", new Principal("app", List.of("jobs"), List.of()))));
    Caller app = new Caller.Known("app", 0);
    LeasesAhead ahead = new LeasesAhead();
    long index = 0;

    for (Command own :
        List.of(
            new Command.DropRole("jobs"),
            new Command.DropPrincipal("app"),
            new Command.DropCredential("app", 1),
            new Command.EnforceRoles(false))) {
      ahead.add(own, ++index);
      ahead.add(new Command.DropRole("other"), ++index);
      ahead.add(new Command.DropPrincipal("other"), ++index);
      assertThat(ahead.concern(app, policy)).as("%s", own).isTrue();
      ahead.applied(index - 2);
      assertThat(ahead.concern(app, policy)).as("after %s", own).isFalse();
    }
  }

  private static Request compareBelow(String end) {
    Condition exists =
        new Condition.Number(
            TestMachine.range("k", end), Condition.Operator.GREATER, Condition.Field.VERSION, 0);
    return new Request(
        null,
        new Command.Txn(
            new Step.Choice(List.of(exists), List.of(), List.of()), List.of(), Dialect.WHOLE));
  }

  private List<Entry> entries(Request... requests) {
    return IntStream.range(0, requests.length)
        .mapToObj(i -> TestMachine.entry(kv.machine.appliedIndex() + 1 + i, 0, requests[i]))
        .toList();
  }
}
