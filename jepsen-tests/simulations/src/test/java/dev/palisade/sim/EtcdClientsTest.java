package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import org.junit.jupiter.api.Test;

/** Clients of etcd's API, beside native ones. */
class EtcdClientsTest {
  private static final int SEEDS = Math.max(3, Integer.getInteger("sim.seeds", 60) / 20);

  @Test
  void nothingBreaksWhileBothApisShareKeysAndFences() throws InterruptedException {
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
        "grant");
  }

  @Test
  void nothingBreaksWithRolesRestoresAndAnUpgrade() throws InterruptedException {
    assertCleanWithCalls(
        Profile.ETCD_OPERATIONS, "etcd Lock", "change access", "end login", "restore", "upgrade");
  }

  @Test
  void aSeedGivesTheSameRunWithAndWithoutATrace() {
    assertThat(Simulation.run(2, Profile.ETCD_OPERATIONS, _ -> {}))
        .isEqualTo(Simulation.run(2, Profile.ETCD_OPERATIONS, null));
  }

  private static void assertCleanWithCalls(Profile profile, String... calls)
      throws InterruptedException {
    Runs.assertCleanAndCovered(
        profile,
        1,
        SEEDS,
        totals -> {
          Runs.assertDisturbed(profile, totals);
          assertThat(totals.unknown()).as("calls of unknown outcome").isPositive();
          assertThat(totals.operationKinds()).containsKeys(calls);
        });
  }
}
