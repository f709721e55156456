package dev.palisade.kv.state.lease;

import static dev.palisade.kv.state.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Credential;
import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.access.Role;
import dev.palisade.kv.access.Rule;
import dev.palisade.kv.access.Verb;
import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ForeignLeasesTest {
  private static final long LEASE = -1;
  private static final Command RENEW = new Command.RenewLeases(List.of(LEASE));
  private static final Command LOCK =
      new Command.Acquire("job", LEASE, "h", new LockShare(LockShare.Mode.EXCLUSIVE, 0, 0), true);

  private final TestMachine kv = new TestMachine();

  @Test
  void onlyAWriterOfItsKeysHoldsALeaseFromEtcd() {
    moveIn(FeatureLevel.ETCD_LEASES);
    as("a", attach("a/secret"));

    for (Command each : List.of(RENEW, attach("b/key"), LOCK)) {
      assertThat(as("b", each))
          .extracting("message")
          .isEqualTo(
              "principal 'b' may not use lease -1 without the right to write all of its keys");
    }
    assertThat(kv.machine.denialOf(caller("b"), Needs.ofTimeToLive(LEASE))).isNull();
    for (Command each :
        List.of(RENEW, attach("a/key"), LOCK, new Command.RevokeLease(LEASE, List.of()))) {
      assertThat(as("a", each)).isNotInstanceOf(Outcome.Refused.class);
    }
    assertThat(kv.value("a/secret")).isEqualTo("-");
  }

  @Test
  void oneKeyOutsideItsRangesBarsACallerUntilThatKeyGoes() {
    moveIn(FeatureLevel.ETCD_LEASES);
    Stream.of("a/", "a/1", "shared/1").forEach(key -> as("a", attach(key)));

    for (String key : List.of("a", "a0", "b/1", "shared0")) {
      as("root", attach(key));
      assertThat(as("a", RENEW)).as(key).isInstanceOf(Outcome.Denied.class);
      assertThat(kv.machine.mayChangeSoon(caller("a"), List.of(LEASE))).isTrue();
      as("root", TestMachine.delete(key));
      assertThat(as("a", RENEW)).as(key).isInstanceOf(Outcome.LeasesRenewed.class);
      assertThat(kv.machine.mayChangeSoon(caller("a"), List.of(LEASE))).isFalse();
    }
  }

  @Test
  void aKeyOfTheSameBatchCounts() {
    moveIn(FeatureLevel.ETCD_LEASES);
    long index = kv.machine.appliedIndex();

    List<Outcome> outcomes =
        kv.machine.apply(
            List.of(
                TestMachine.entry(index + 1, 0, request("a", attach("a/1"))),
                TestMachine.entry(index + 2, 0, request("b", attach("b/1"))),
                TestMachine.entry(index + 3, 0, request("a", TestMachine.delete("a/1"))),
                TestMachine.entry(index + 4, 0, request("b", attach("b/1")))));

    assertThat(outcomes)
        .hasExactlyElementsOfTypes(
            Outcome.PutDone.class,
            Outcome.Denied.class,
            Outcome.DeleteDone.class,
            Outcome.PutDone.class);
  }

  @Test
  void theRuleBeginsWithItsLevel() {
    moveIn(FeatureLevel.ETCD_LEASES - 1);
    as("a", attach("a/1"));

    assertThat(as("b", RENEW)).isInstanceOf(Outcome.LeasesRenewed.class);
    kv.atLevel(FeatureLevel.ETCD_LEASES);
    assertThat(as("b", RENEW)).isInstanceOf(Outcome.Denied.class);
  }

  @Test
  void anOwnerRenewsItsLeaseWhateverItsKeysAre() {
    moveIn(FeatureLevel.ETCD_LEASES);
    as("a", new Command.GrantLeaseAs(7, 60_000));
    as("root", new Command.Put(bytes("b/1"), bytes("v"), List.of(), false, 7));

    assertThat(as("a", new Command.RenewLeases(List.of(7L))))
        .isEqualTo(new Outcome.LeasesRenewed(List.of()));
  }

  @Test
  void aStateThatBeganHereKeepsItsRule() {
    kv.atLevel(FeatureLevel.ETCD_LEASES).run(new Command.GrantLeaseAs(LEASE, 60_000));
    enforceRoles();
    as("a", attach("a/1"));

    assertThat(as("b", attach("b/1"))).isInstanceOf(Outcome.PutDone.class);
  }

  private void moveIn(int level) {
    ForeignState state = new ForeignState(kv.store, 1, 1);
    state.lease(LEASE, 60_000);
    state.finish();
    kv.reopen();
    kv.atLevel(level);
    enforceRoles();
  }

  private void enforceRoles() {
    Rule reads = new Rule(List.of(Verb.READ), Interval.ALL, null);
    for (String name : List.of("a", "b")) {
      kv.run(
          new Command.PutRole(
              new Role(name, List.of(reads, writes("shared/"), writes(name + "/")))));
    }
    for (String name : List.of("root", "a", "b")) {
      kv.run(new Command.PutPrincipal(name, List.of(name)));
      kv.run(new Command.AddCredential(name, new Credential.Certificate(0, name)));
    }
    assertThat(as("root", new Command.EnforceRoles(true)))
        .isInstanceOf(Outcome.AccessChanged.class);
  }

  private static Rule writes(String prefix) {
    return new Rule(
        List.of(Verb.WRITE, Verb.LEASE, Verb.FENCE_GRANT, Verb.FENCE_RELEASE),
        Interval.ofPrefix(bytes(prefix)),
        Interval.ALL);
  }

  private static Command attach(String key) {
    return new Command.Put(bytes(key), bytes("v"), List.of(), false, LEASE);
  }

  private Outcome as(String name, Command command) {
    return kv.run(request(name, command));
  }

  private Request request(String name, Command command) {
    return new Request(null, command).by(caller(name));
  }

  private Caller caller(String name) {
    return kv.machine.policy().callerOf(new Proof.Certificate(name));
  }
}
