package dev.palisade.kv.state.auth;

import static dev.palisade.kv.state.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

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
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RevokeRightsTest {
  private final TestMachine store = new TestMachine().atLevel(FeatureLevel.ANY_NODE);

  /** Older than the roles, so it has no owner. It has a key and a lock. */
  private long shared;

  @BeforeEach
  void enforceRoles() {
    shared = ((Outcome.LeaseGranted) store.run(new Command.GrantLease(60_000))).lease();
    store.run(new Command.Put(bytes("secret"), bytes("1"), List.of(), false, shared));
    store.run(
        new Command.Acquire(
            "job", shared, "a", new LockShare(LockShare.Mode.EXCLUSIVE, 0, 0), true));
    store.run(new Command.PutRole(new Role("app", List.of())));
    for (String name : List.of("root", "app")) {
      store.run(new Command.PutPrincipal(name, List.of(name)));
      store.run(new Command.AddCredential(name, new Credential.Certificate(0, name)));
    }
    assertThat(as("root", new Command.EnforceRoles(true)))
        .isInstanceOf(Outcome.AccessChanged.class);
  }

  @Test
  void aLeaseWithoutAnOwnerNeedsTheRightsToAllThatItHolds() {
    store.atLevel(FeatureLevel.ONE_TRANSACTION);

    assertThat(revoke(shared, Verb.LEASE, Verb.FENCE_RELEASE))
        .isInstanceOf(Outcome.Denied.class)
        .asString()
        .doesNotContain("secret");
    assertThat(revoke(shared, Verb.LEASE, Verb.WRITE)).isInstanceOf(Outcome.Denied.class);
    assertThat(store.value("secret")).isEqualTo("1");
    revoke(shared, Verb.LEASE, Verb.WRITE, Verb.FENCE_RELEASE);
    assertThat(store.value("secret")).isEqualTo("-");
  }

  @Test
  void anOwnerEndsItsLeaseWithoutAnyRight() {
    store.atLevel(FeatureLevel.ONE_TRANSACTION);

    assertThat(revoke(ownLease(), Verb.WATCH)).isInstanceOf(Outcome.LeaseRevoked.class);
  }

  @Test
  void oldEntriesKeepTheirOutcomes() {
    assertThat(revoke(ownLease(), Verb.WATCH))
        .extracting("message")
        .isEqualTo("principal 'app' may not do this without the verb lease");
    assertThat(revoke(shared, Verb.LEASE)).isInstanceOf(Outcome.LeaseRevoked.class);
  }

  private long ownLease() {
    allow(Verb.LEASE);
    return ((Outcome.LeaseGranted) as("app", new Command.GrantLease(60_000))).lease();
  }

  private Outcome revoke(long lease, Verb... verbs) {
    allow(verbs);
    return as("app", new Command.RevokeLease(lease, List.of()));
  }

  private void allow(Verb... verbs) {
    as(
        "root",
        new Command.PutRole(
            new Role("app", List.of(new Rule(List.of(verbs), Interval.ALL, Interval.ALL)))));
  }

  private Outcome as(String name, Command command) {
    return store.run(
        new Request(null, command)
            .by(store.machine.policy().callerOf(new Proof.Certificate(name))));
  }
}
