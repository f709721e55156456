package dev.palisade.kv.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What follows from roles and credentials. */
class PolicyTest {
  private static final Credential CERTIFICATE = new Credential.Certificate(7, "billing");

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static Interval range(String from, String to) {
    return new Interval(bytes(from), bytes(to));
  }

  private static Rights rights(Rule... rules) {
    return new Rights(List.of(rules));
  }

  private static Rule read(Interval keys) {
    return new Rule(List.of(Verb.READ), keys, null);
  }

  @Test
  void aRangeNeedsARightOnEveryKeyInIt() {
    Rights rights = rights(read(range("b", "d")), read(range("d", "f")), read(range("x", "y")));

    assertThat(rights.allowsKeys(Verb.READ, range("b", "f"))).as("two that touch").isTrue();
    assertThat(rights.allowsKeys(Verb.READ, range("b", "f\0"))).as("one key more").isFalse();
    assertThat(rights.allowsKeys(Verb.READ, range("a", "c"))).as("begins before").isFalse();
    assertThat(rights.allowsKeys(Verb.READ, range("e", "y"))).as("a gap").isFalse();
    assertThat(rights.allowsKeys(Verb.READ, new Interval(bytes("x"), null))).as("open").isFalse();
    assertThat(rights.allowsKeys(Verb.READ, range("c", "b"))).as("empty, and inside").isTrue();
    assertThat(rights.allowsKeys(Verb.READ, range("h", "g"))).as("empty, and outside").isFalse();
    assertThat(rights.allowsKeys(Verb.WRITE, range("b", "c"))).as("another verb").isFalse();
  }

  @Test
  void aPrefixEndsWhereTheNextOneBegins() {
    assertThat(Interval.ofPrefix(bytes("ab")).toExclusive()).isEqualTo(bytes("ac"));
    assertThat(Interval.ofPrefix(new byte[] {1, -1, -1}).toExclusive()).isEqualTo(new byte[] {2});
    assertThat(Interval.ofPrefix(new byte[] {-1, -1}).toExclusive()).isNull();
  }

  @Test
  void whoMayReleaseAFenceMayAlsoPresentItsTokens() {
    Interval jobs = Interval.ofPrefix(bytes("job"));
    Rights rights = rights(new Rule(List.of(Verb.FENCE_RELEASE), null, jobs));

    assertThat(rights.allowsFences(Verb.WRITE, Interval.of(bytes("job1")))).isTrue();
    assertThat(rights.allowsFences(Verb.READ, Interval.of(bytes("job1")))).isTrue();
    assertThat(rights.allowsFences(Verb.FENCE_GRANT, Interval.of(bytes("job1")))).isFalse();
    assertThat(rights.allowsFences(Verb.WRITE, Interval.of(bytes("jo")))).isFalse();
    assertThat(rights.allowsKeys(Verb.WRITE, Interval.of(bytes("job1")))).isFalse();
  }

  @Test
  void aNodeMayChangeItsOwnNotesAlone() {
    Policy policy = new Policy(true, new TreeMap<>(), new TreeMap<>());
    Rights node = policy.rightsOf(policy.callerOf(new Proof.Certificate("node/1")));

    assertThat(node.allowsKeys(Verb.WRITE, Interval.ofPrefix(bytes("palisade/evictions/"))))
        .isTrue();
    assertThat(node.allowsKeys(Verb.READ, Interval.of(bytes("a")))).isFalse();
    assertThat(node.allows(Verb.MEMBER)).isFalse();
  }

  @Test
  void aRevokedCredentialProvesNothing() {
    TreeMap<String, Principal> principals = new TreeMap<>();
    principals.put("app", new Principal("app", List.of("root"), List.of(CERTIFICATE)));
    Policy before = new Policy(true, new TreeMap<>(), principals);
    Caller caller = before.callerOf(new Proof.Certificate("billing"));
    assertThat(caller).isEqualTo(new Caller.Known("app", 7));
    assertThat(before.rightsOf(caller).isAdmin()).isTrue();

    principals.put("app", new Principal("app", List.of("root"), List.of()));
    Policy after = new Policy(true, new TreeMap<>(), principals);

    assertThat(after.callerOf(new Proof.Certificate("billing"))).isEqualTo(Caller.STRANGER);
    assertThat(after.isKnown(caller)).isFalse();
    assertThat(after.rightsOf(caller).isAdmin()).isFalse();
    assertThat(after.canBeChanged()).isFalse();
  }

  @Test
  void aCommonNameIsAPrincipalWithoutACredentialButNeverANode() {
    TreeMap<String, Principal> all = new TreeMap<>();
    for (String name : List.of("app", "node/1")) {
      all.put(name, new Principal(name, List.of("root"), List.of()));
    }
    all.put(
        "exact",
        new Principal("exact", List.of(), List.of(new Credential.Certificate(7, "CN=app,O=B"))));
    Policy policy = new Policy(true, new TreeMap<>(), all);
    Caller app = policy.callerOf(new Proof.Certificate("CN=app,O=A", "app"));

    assertThat(policy.rightsOf(app).isAdmin()).isTrue();
    assertThat(Policy.OPEN.isKnown(app)).as("once it is dropped").isFalse();
    assertThat(policy.callerOf(new Proof.Certificate("CN=app,O=B", "app")).owner())
        .isEqualTo("exact");
    assertThat(
            List.of(
                new Proof.Certificate("CN=node/1", "node/1"),
                new Proof.Certificate("CN=app"),
                new Proof.Password("app", 0)))
        .map(policy::callerOf)
        .containsOnly(Caller.STRANGER);
  }
}
