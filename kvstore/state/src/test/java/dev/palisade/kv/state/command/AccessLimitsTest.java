package dev.palisade.kv.state.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Outcome.AccessChanged;
import dev.palisade.kv.state.command.Outcome.Invalid;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * How much roles and principals may take. {@link TestMachine} compares the running hash with the
 * rows after each command.
 */
class AccessLimitsTest {
  private final TestMachine kv = new TestMachine();

  /** As large as a role can be: 64 rules with four bounds of 4 KiB. */
  private static Command largestRole(String name) {
    byte[] from = new byte[Limits.KEY_BYTES];
    byte[] to = new byte[Limits.KEY_BYTES];
    Arrays.fill(to, (byte) 1);
    Interval interval = new Interval(from, to);
    Rule rule = new Rule(List.of(Verb.READ), interval, interval);
    return new Command.PutRole(new Role(name, Collections.nCopies(64, rule)));
  }

  private static Command token(String principal, int number) {
    String digest = "%064x".formatted(number);
    return new Command.AddCredential(principal, new Credential.Token(0, digest));
  }

  @Test
  void allRolesAndPrincipalsTogetherHaveALimitInBytes() {
    assertThat(kv.run(largestRole("a"))).isInstanceOf(AccessChanged.class);

    Outcome refusal = kv.run(largestRole("b"));

    assertThat(refusal)
        .isEqualTo(
            new Invalid(
                "this change takes 1,065,217 bytes, and all roles and principals together take"
                    + " 1,065,217 of 2,097,152; drop those that nobody uses, or give roles fewer"
                    + " rules"));
    assertThat(kv.machine.policy().role("b")).isNull();
    kv.reopen();
    assertThat(kv.run(largestRole("b"))).as("after a restart").isEqualTo(refusal);
    assertThat(kv.run(largestRole("a"))).as("the same again").isInstanceOf(AccessChanged.class);
    kv.run(new Command.DropRole("a"));
    assertThat(kv.run(largestRole("b"))).as("there is room").isInstanceOf(AccessChanged.class);
  }

  @Test
  void manySmallPrincipalsReachTheSameLimit() {
    List<String> roles = List.of("a", "b", "c", "root");
    for (String role : roles.subList(0, 3)) {
      kv.run(new Command.PutRole(new Role(role, List.of())));
    }
    Command[] principals = new Command[4_096];
    for (int i = 0; i < principals.length; i++) {
      principals[i] = new Command.PutPrincipal("%0120d".formatted(i), roles);
    }
    List<Outcome> outcomes = kv.runTogether(principals);

    int room = (2 << 20) - 3 * (256 + 1);
    assertThat(kv.machine.policy().principals()).hasSize(room / (256 + 120 + 4 * 64 + 3 + 4));
    assertThat(outcomes.getLast()).asString().contains("all roles and principals together take");
  }

  @Test
  void aPrincipalHasAtMost32Credentials() {
    kv.run(new Command.PutPrincipal("app", List.of("root")));
    Command password =
        new Command.AddCredential(
            "app", new Credential.Password(0, 210_000, new byte[16], new byte[64]));
    kv.run(password);
    long last = 0;
    for (int i = 1; i < 32; i++) {
      last = ((AccessChanged) kv.run(token("app", i))).id();
    }

    assertThat(kv.run(token("app", 32)))
        .isEqualTo(
            new Invalid("limit of 32 credentials of principal 'app' reached; revoke one first"));
    assertThat(kv.run(password)).as("replaces the one before").isInstanceOf(AccessChanged.class);
    kv.run(new Command.DropCredential("app", last));
    assertThat(kv.run(token("app", 32))).isInstanceOf(AccessChanged.class);
  }

  @Test
  void everyChangeCountsWhatItAddsAndGivesBackWhatItRemoves() {
    Rule rule = new Rule(List.of(Verb.READ), Interval.ALL, null);
    kv.run(new Command.PutRole(new Role("reader", List.of(rule, rule))));
    kv.run(new Command.PutRole(new Role("reader", List.of(rule))));
    kv.run(new Command.PutPrincipal("ann", List.of("reader", "root")));
    kv.run(new Command.PutPrincipal("bob", List.of("reader")));
    long first = ((AccessChanged) kv.run(token("ann", 1))).id();
    kv.run(token("ann", 2));
    kv.run(new Command.DropCredential("ann", first));
    kv.run(new Command.DropRole("reader"));
    kv.run(new Command.DropPrincipal("bob"));

    assertThat(kv.machine.policy().principals())
        .extracting(Principal::name, Principal::roles)
        .containsExactly(tuple("ann", List.of("root")));
    assertThat(kv.machine.policy().callerOf(new Proof.Token("%064x".formatted(1))))
        .isEqualTo(Caller.STRANGER);
    kv.run(largestRole("a"));
    Outcome refusal = kv.run(largestRole("b"));
    // Of 'ann': 256 + 3 bytes, her role 64 + 4, and her token 256 + 64.
    assertThat(refusal).asString().contains("together take 1,065,864 of");
    kv.reopen();
    assertThat(kv.run(largestRole("b"))).isEqualTo(refusal);
  }
}
