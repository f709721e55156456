package dev.palisade.test;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LockHandle;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
// begin
@Palisade(nodes = 1)
class LostLockExampleIT {
  private final CompletableFuture<LossReason> loss = new CompletableFuture<>();

  @Test
  void aWorkerThatIsCutOffHearsOfItsLoss(TestCluster cluster) throws Exception {
    ClientLink link = cluster.newLink();
    PalisadeClient worker = cluster.newClient(link::connect);
    worker.locks().acquire("export", AcquireOptions.standard()).onLost(loss::complete);

    link.cut();

    assertEquals(LossReason.NOT_RENEWED, loss.get(1, MINUTES));
    cluster.heal();
    assertTrue(worker.locks().acquire("export", AcquireOptions.standard()).isHeld());
  }

  @Test
  void soDoesOneWhoseLeaseEnds(PalisadeClient worker, TestCluster cluster) throws Exception {
    LockHandle held = worker.locks().acquire("import", AcquireOptions.standard());
    held.onLost(loss::complete);

    cluster.endLeases();

    assertEquals(LossReason.ENDED, loss.get(1, MINUTES));
    assertFalse(held.isHeld());
  }
}
// end
