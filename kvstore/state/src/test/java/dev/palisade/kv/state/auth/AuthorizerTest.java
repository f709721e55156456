package dev.palisade.kv.state.auth;

import static dev.palisade.kv.state.TestMachine.bytes;
import static dev.palisade.kv.state.TestMachine.guard;
import static dev.palisade.kv.state.TestMachine.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Principal;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Request;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What a principal with few rights is told. Sessions keep these texts, so they never change. */
class AuthorizerTest {
  private static final Caller APP = new Caller.Known("app", 1);
  private static final Credential TOKEN = new Credential.Token(1, "digest");
  private static final Credential PASSWORD =
      new Credential.Password(2, 1, new byte[16], new byte[32]);

  private final Policy policy = policy(TOKEN, PASSWORD);

  @Test
  void aGrantUnderAParentNeedsTheRightToPresentThatToken() {
    Command grant = new Command.Grant("child", "A", false, guard("parent", 2));

    assertThat(denials(Needs.of(new Request(null, grant))))
        .containsExactly(
            Verb.FENCE_GRANT.word() + " fence 'child'", "present tokens of fence 'parent'");
  }

  @Test
  void whateverShowsAFenceNeedsTheRightToSeeIt() {
    assertThat(
            List.of(
                Needs.of(new Query.CheckFence("job", 2)),
                Needs.of(new Query.PastOfFence("job")),
                Needs.ofLock("job"),
                Needs.ofTokens(List.of(guard("job", 2)))))
        .allSatisfy(needs -> assertThat(denials(needs)).containsExactly("see fence 'job'"));
  }

  @Test
  void theListOfFencesAlsoShowsPrefixesOfKeys() {
    assertThat(denials(Needs.of(new Query.ListFences("", new byte[0], Limits.FENCES_LISTED))))
        .containsExactly("see all fences", "read all keys");
  }

  @Test
  void aDenialNamesTheKeys() {
    List<Need> needs =
        List.of(
            new Need.OfKeys(Verb.READ, Interval.of(bytes("a"))),
            new Need.OfKeys(Verb.WRITE, Interval.ofPrefix(bytes("a"))),
            new Need.OfKeys(Verb.READ, new Interval(bytes("a"), null)));

    assertThat(denials(needs))
        .containsExactly("read key 'a'", "write keys from 'a' up to 'b'", "read keys from 'a' on");
  }

  @Test
  void previousValuesAndTokensOfAWatchNeedRightsOfTheirOwn() {
    assertThat(denials(Needs.ofWatch(range("a", "b"), true, List.of(guard("job", 2)))))
        .containsExactly(
            "watch keys from 'a' up to 'b'", "read keys from 'a' up to 'b'", "see fence 'job'");
  }

  @Test
  void theEdgeLeavesTheOwnersOfLeasesAndSessionsToTheReplicas() {
    List<Need> needs = List.of(new Need.UseOfLease(7), new Need.UseOfSession(8));

    assertThat(Authorizer.judge(policy, APP, needs)).isNull();
  }

  @Test
  void aTokenAndAPasswordProveNothingOnceTheyAreRevoked() {
    Proof token = new Proof.Token("digest");
    Proof password = new Proof.Password("app", 2);
    assertThat(policy.callerOf(token)).isEqualTo(APP);
    assertThat(policy.callerOf(password)).isEqualTo(new Caller.Known("app", 2));

    Policy revoked = policy.with(true, new TreeMap<>(), new TreeMap<>(Map.of("app", app())));

    assertThat(revoked.callerOf(token)).isEqualTo(Caller.STRANGER);
    assertThat(revoked.callerOf(password)).isEqualTo(Caller.STRANGER);
    assertThat(policy.callerOf(token)).as("under the earlier roles").isEqualTo(APP);
  }

  /** What the principal may not do, for each need that it does not meet. */
  private List<String> denials(List<Need> needs) {
    return needs.stream()
        .map(need -> Authorizer.judge(policy, APP, List.of(need)))
        .filter(Objects::nonNull)
        .map(denied -> denied.message().replace("principal 'app' may not ", ""))
        .toList();
  }

  private static Policy policy(Credential... credentials) {
    Role leases = new Role("leases", List.of(new Rule(List.of(Verb.LEASE), null, null)));
    return new Policy(
        true,
        new TreeMap<>(Map.of("leases", leases)),
        new TreeMap<>(Map.of("app", app(credentials))));
  }

  private static Principal app(Credential... credentials) {
    return new Principal("app", List.of("leases"), List.of(credentials));
  }
}
