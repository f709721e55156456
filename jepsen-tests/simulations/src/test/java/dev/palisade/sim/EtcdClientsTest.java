package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of etcd's API, beside native ones. */
class EtcdClientsTest {
  private static final int SEEDS = Math.ceilDiv(Runs.SEEDS, 20);

  @Test
  void nothingBreaksWhileBothApisShareKeysAndFences() {
    assertCleanWithCalls(
        Profile.ETCD,
        "etcd Lock",
        "etcd Campaign",
        "etcd Observe",
        "etcd Txn",
        "etcd Watch",
        "etcd LeaseKeepAlive",
        "etcd LeaseRevoke",
        "put",
        "txn",
        "grant",
        "native turn");
  }

  @Test
  void nothingBreaksWithRolesRestoresAndAnUpgrade() {
    assertCleanWithCalls(
        Profile.ETCD_OPERATIONS, "etcd Lock", "change access", "end login", "restore", "upgrade");
  }

  @Test
  @Tag("long")
  void aSeedGivesTheSameRunWithAndWithoutATrace() {
    long seed = Runs.seedsOf(Profile.ETCD_OPERATIONS).findFirst().orElseThrow();
    assertThat(Simulation.run(seed, Profile.ETCD_OPERATIONS, _ -> {}))
        .isEqualTo(Runs.of(seed, Profile.ETCD_OPERATIONS));
  }

  private static void assertCleanWithCalls(Profile profile, String... calls) {
    Runs.assertCleanAndCovered(
        profile,
        SEEDS,
        totals -> {
          Runs.assertDisturbed(profile, totals);
          assertThat(totals.unknown()).as("calls of unknown outcome").isPositive();
          assertThat(totals.operationKinds()).containsKeys(calls);
        });
  }
}
