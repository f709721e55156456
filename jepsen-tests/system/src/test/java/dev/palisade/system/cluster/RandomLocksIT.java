package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.PalisadeClient;
import dev.palisade.harness.net.ReplyLosingRelay;
import dev.palisade.system.ProcessCluster;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs {@link RandomLockProgram} against real nodes, through a network that loses answers. */
@Timeout(1_800)
@ResourceLock(ProcessCluster.SHARED)
class RandomLocksIT {
  private static final long FIRST_SEED = Long.getLong("palisade.firstSeed", 1);
  private static final int SEEDS = Integer.getInteger("palisade.seeds", 1);
  private static final int LOSES_ONE_IN = 60;

  @Test
  void theClientRenewsOnlyWhatIsWantedAndTellsEachLossOnce() throws Exception {
    ProcessCluster cluster = ProcessCluster.shared();
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try (PalisadeClient operator = cluster.client();
          ReplyLosingRelay relay =
              ReplyLosingRelay.open(LOSES_ONE_IN, new SplittableRandom(seed))) {
        PalisadeClient client =
            PalisadeClient.builder()
                .endpoints(cluster.endpoints())
                .httpProxy(relay.address().toString())
                .timeout(Duration.ofSeconds(60))
                .build();

        assertThat(new RandomLockProgram(client, operator, seed).run())
            .as("repeat with: scripts/test RandomLocksIT -Dpalisade.firstSeed=%d", seed)
            .isEmpty();
      }
    }
  }
}
