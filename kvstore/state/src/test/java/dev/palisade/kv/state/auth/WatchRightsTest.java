package dev.palisade.kv.state.auth;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.format.MembershipCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The verb watch shows the past only as far as the caller has had it. */
class WatchRightsTest {
  private final TestMachine state = new TestMachine();

  WatchRightsTest() {
    level(FeatureLevel.DRAINING);
    for (String name : List.of("root", "eve")) {
      run(new Command.PutPrincipal(name, name.equals("root") ? List.of("root") : List.of()));
      run(new Command.AddCredential(name, new Credential.Certificate(0, name)));
    }
    run(new Command.EnforceRoles(true));
  }

  @Test
  void theLaterOfRuleAndAssignmentCountsAlsoAfterARestart() {
    role("r", watch("a", "b"));
    long assigned = give("r");
    long widened = role("r", watch("b", "c"), watch("a", "b"));
    state.reopen();

    assertThat(first("a", "b")).isEqualTo(assigned);
    assertThat(first("b", "c")).isEqualTo(widened);
    assertThat(first("a", "c")).isEqualTo(widened);
  }

  @Test
  void otherChangesOfRolesAndANarrowerRuleKeepTheRevision() {
    role("r", watch("a", "c"));
    long assigned = give("r");
    role("another", watch("a", "z"));
    give("another", "r");
    run(new Command.AddCredential("eve", new Credential.Certificate(0, "eve-2")));
    run(new Command.DropRole("another"));
    role("r", watch("a", "b"));

    assertThat(first("a", "b")).isEqualTo(assigned);
  }

  @Test
  void aRightThatReturnsBeginsAnew() {
    role("r", watch("a", "b"));
    give("r");
    give();
    long assigned = give("r");
    assertThat(first("a", "b")).isEqualTo(assigned);

    role("r", new Rule(List.of(Verb.WRITE), keys("a", "b"), null));
    long defined = role("r", watch("a", "b"));
    assertThat(first("a", "b")).isEqualTo(defined);
  }

  @Test
  void readShowsThePastOfItsOwnKeysOnly() {
    role("r", watch("a", "c"), new Rule(List.of(Verb.READ), keys("a", "b"), null));
    long assigned = give("r");

    assertThat(first("a", "b")).isZero();
    assertThat(first("a", "c")).isEqualTo(assigned);
  }

  @Test
  void nothingIsRecordedBelowLevelThreeUnlessTheStateComesFromThere() {
    level(FeatureLevel.STATE_COMPARISON);
    role("old", watch("a", "b"));
    give("old");
    assertThat(first("a", "b")).isZero();

    level(FeatureLevel.DRAINING);
    role("new", watch("b", "c"));
    level(FeatureLevel.OLDEST); // As after a restore.
    long assigned = give("new", "old");

    assertThat(first("a", "b")).isZero();
    assertThat(first("b", "c")).isEqualTo(assigned);
  }

  private void level(int level) {
    Membership at = Membership.ofVoters(List.of(new NodeId(1))).atFeatureLevel(level);
    long index = state.machine.appliedIndex() + 1;
    EntryId id = new EntryId(index, 1);
    state.machine.apply(
        List.of(new Entry(id, EntryKind.MEMBERSHIP, 1_000 * index, MembershipCodec.encode(at))));
  }

  private long role(String name, Rule... rules) {
    return run(new Command.PutRole(new Role(name, List.of(rules))));
  }

  private long give(String... roles) {
    return run(new Command.PutPrincipal("eve", List.of(roles)));
  }

  /** Returns the first revision after the command, which a put then takes. */
  private long run(Command command) {
    assertThat(state.run(new Request(null, command).by(caller("root"))))
        .isInstanceOf(Outcome.AccessChanged.class);
    state.run(new Request(null, put("a", "1")).by(caller("root")));
    return state.machine.revision();
  }

  private long first(String from, String toExclusive) {
    return state.machine.firstWatchedRevision(caller("eve"), keys(from, toExclusive));
  }

  private Caller caller(String name) {
    return state.machine.policy().callerOf(new Proof.Certificate(name));
  }

  private static Rule watch(String from, String toExclusive) {
    return new Rule(List.of(Verb.WATCH), keys(from, toExclusive), null);
  }

  private static Interval keys(String from, String toExclusive) {
    return new Interval(bytes(from), bytes(toExclusive));
  }
}
