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
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.kv.state.command.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Roles in the replicated state: when they change, and what belongs to whom. */
class RolesTest {
  private final TestMachine state = new TestMachine();

  private Outcome run(Caller caller, Command command) {
    return state.run(new Request(null, command).by(caller));
  }

  private Caller add(String name, Rule... rules) {
    Caller by = state.machine.policy().callerOf(new Proof.Certificate("root"));
    run(by, new Command.PutRole(new Role(name, List.of(rules))));
    run(by, new Command.PutPrincipal(name, List.of(name)));
    run(by, new Command.AddCredential(name, new Credential.Certificate(0, name)));
    return state.machine.policy().callerOf(new Proof.Certificate(name));
  }

  private Caller enforce() {
    run(Caller.STRANGER, new Command.PutPrincipal("root", List.of("root")));
    run(Caller.STRANGER, new Command.AddCredential("root", new Credential.Certificate(0, "root")));
    Caller root = state.machine.policy().callerOf(new Proof.Certificate("root"));
    assertThat(run(root, new Command.EnforceRoles(true))).isInstanceOf(Outcome.AccessChanged.class);
    return root;
  }

  private static Rule rule(Verb... verbs) {
    return new Rule(List.of(verbs), Interval.ALL, Interval.ALL);
  }

  @Test
  void rolesAreEnforcedOnlyForACallerThatCouldUndoIt() {
    run(Caller.STRANGER, new Command.PutPrincipal("root", List.of("root")));
    assertThat(run(Caller.STRANGER, new Command.EnforceRoles(true)))
        .asString()
        .contains("you could not undo it");
    Caller reader = add("reader", rule(Verb.READ));
    assertThat(run(reader, new Command.EnforceRoles(true))).isInstanceOf(Outcome.Invalid.class);
    assertThat(state.machine.policy().isEnforced()).isFalse();

    enforce();

    assertThat(run(Caller.STRANGER, put("a", "1"))).isInstanceOf(Denied.class);
  }

  @Test
  void theLastAdministratorStays() {
    Caller root = enforce();
    long credential = ((Caller.Known) root).credential();

    for (Command lockOut :
        List.of(
            new Command.DropPrincipal("root"),
            new Command.PutPrincipal("root", List.of()),
            new Command.DropCredential("root", credential))) {
      assertThat(run(root, lockOut)).asString().contains("could then change roles");
    }
    assertThat(run(root, put("a", "1"))).isInstanceOf(Outcome.PutDone.class);
  }

  @Test
  void theBuiltInRoleCannotBeDroppedAndTheRefusalSaysWhy() {
    assertThat(run(Caller.STRANGER, new Command.DropRole("root")))
        .asString()
        .contains("the role 'root' is built in");
  }

  @Test
  void rolesAreInTheStateHashAndSurviveARestart() {
    byte[] before = state.machine.stateHash();
    Caller root = enforce();
    assertThat(state.machine.stateHash()).isNotEqualTo(before);

    state.reopen();

    assertThat(run(Caller.STRANGER, put("a", "1"))).isInstanceOf(Denied.class);
    assertThat(run(root, put("a", "1"))).isInstanceOf(Outcome.PutDone.class);
  }

  @Test
  void nobodyGetsTheAnswersOfAnothersSession() {
    enforce();
    Caller ann = add("ann", rule(Verb.READ, Verb.WRITE));
    Caller eve = add("eve", new Rule(List.of(Verb.WRITE), Interval.of(bytes("own")), null));
    long session = ((Outcome.SessionOpened) run(ann, new Command.OpenSession(60_000))).session();
    Command secret = new Command.Put(bytes("secret"), bytes("2"), List.of(), true);
    Request.Once once = new Request.Once(session, 1, 0);
    run(ann, put("secret", "1"));
    Outcome first = state.run(new Request(once, secret).by(ann));

    assertThat(state.run(new Request(once, put("own", "x")).by(eve))).isInstanceOf(Denied.class);
    assertThat(state.run(new Request(once, secret).by(ann)))
        .usingRecursiveComparison()
        .isEqualTo(first);
  }

  @Test
  void aRetryGetsTheFirstAnswerThoughTheRightIsGone() {
    Caller root = enforce();
    Caller ann = add("ann", rule(Verb.WRITE));
    long session = ((Outcome.SessionOpened) run(ann, new Command.OpenSession(60_000))).session();
    Request put = new Request(new Request.Once(session, 1, 0), put("a", "1")).by(ann);
    Outcome first = state.run(put);
    run(root, new Command.PutRole(new Role("ann", List.of())));

    assertThat(state.run(put)).isEqualTo(first);
    Request next = new Request(new Request.Once(session, 2, 0), put("a", "2")).by(ann);
    assertThat(state.run(next)).isInstanceOf(Denied.class);
    run(root, new Command.PutRole(new Role("ann", List.of(rule(Verb.WRITE)))));
    assertThat(state.run(next))
        .as("certainly not applied, now or later")
        .isInstanceOf(Denied.class);
  }

  @Test
  void aLeaseBelongsToThePrincipalThatGotIt() {
    Caller root = enforce();
    Caller ann = add("ann", rule(Verb.WRITE, Verb.LEASE));
    Caller eve = add("eve", rule(Verb.WRITE, Verb.LEASE, Verb.FENCE_GRANT));
    long lease = ((Outcome.LeaseGranted) run(ann, new Command.GrantLease(5_000))).lease();
    Command attach = new Command.Put(bytes("k"), bytes("v"), List.of(), false, lease);

    assertThat(run(eve, attach)).isInstanceOf(Denied.class);
    assertThat(run(eve, new Command.RevokeLease(lease, List.of()))).isInstanceOf(Denied.class);
    assertThat(run(eve, new Command.Acquire("l", lease, "eve", LockShare.EXCLUSIVE, false)))
        .isInstanceOf(Denied.class);
    assertThat(run(ann, attach)).isInstanceOf(Outcome.PutDone.class);
    assertThat(run(root, new Command.RevokeLease(lease, List.of())))
        .isInstanceOf(Outcome.LeaseRevoked.class);
  }

  @Test
  void aLeaseThatNoPrincipalGotIsEverybodysToUseAndToEnd() {
    Command grant = new Command.GrantLease(5_000);
    long lease = ((Outcome.LeaseGranted) run(Caller.STRANGER, grant)).lease();
    enforce();
    Caller ann = add("ann", rule(Verb.WRITE, Verb.LEASE));
    Caller eve = add("eve", rule(Verb.WRITE));

    assertThat(run(eve, new Command.RevokeLease(lease, List.of()))).isInstanceOf(Denied.class);
    assertThat(run(ann, new Command.RenewLeases(List.of(lease))))
        .isEqualTo(new Outcome.LeasesRenewed(List.of()));
    assertThat(run(ann, new Command.RevokeLease(lease, List.of())))
        .isInstanceOf(Outcome.LeaseRevoked.class);
  }
}
