package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Clients of etcd's API, beside native ones. */
class EtcdClientsTest {
  private static final int SEEDS = Math.max(3, Integer.getInteger("sim.seeds", 60) / 20);

  @Test
  void nothingBreaksWhileBothApisShareKeysAndFences() throws InterruptedException {
    assertThat(callsOfCleanRuns(Profile.ETCD))
        .containsKeys("etcd Lock", "etcd Campaign", "etcd Observe", "etcd Txn", "etcd Watch")
        .containsKeys("etcd LeaseKeepAlive", "etcd LeaseRevoke", "put", "txn", "grant");
  }

  @Test
  void nothingBreaksWithRolesRestoresAndAnUpgrade() throws InterruptedException {
    assertThat(callsOfCleanRuns(Profile.ETCD_OPERATIONS))
        .containsKeys("etcd Lock", "change access", "restore", "upgrade");
  }

  @Test
  void aSeedGivesTheSameRunWithAndWithoutATrace() {
    assertThat(Simulation.run(2, Profile.ETCD_OPERATIONS, _ -> {}))
        .isEqualTo(Simulation.run(2, Profile.ETCD_OPERATIONS, null));
  }

  private static Map<String, Long> callsOfCleanRuns(Profile profile) throws InterruptedException {
    Campaign campaign = new Campaign(profile);
    campaign.run(1, 1 + SEEDS, Runtime.getRuntime().availableProcessors(), () -> false);
    Runs.assertClean(campaign);
    return campaign.totals().operationKinds();
  }
}
