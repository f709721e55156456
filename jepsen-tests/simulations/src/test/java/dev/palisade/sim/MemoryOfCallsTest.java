package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.memory.ReachableBytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What calls keep alive fits the memory plan of their node. */
class MemoryOfCallsTest {
  private static final int ARRAY_BYTES = 100_000;

  /** Slow syncs with callers that retry, and bursts of lists of leases. */
  @ParameterizedTest
  @CsvSource({"50, late or refused", "83, etcd leases"})
  void aCrowdIsServedOrRefusedWithinThePlan(long seed, String kind) {
    RunReport run = Runs.of(seed, Profile.MEMORY);

    Runs.assertClean(run);
    assertThat(run.operationKinds())
        .hasEntrySatisfying(kind, count -> assertThat(count).isGreaterThan(100));
  }

  @Test
  @Tag("slow")
  void nothingBreaksUnderFaults() {
    Runs.assertCleanAndCovered(
        Profile.MEMORY, Runs.SEEDS / 10, totals -> Runs.assertDisturbed(Profile.MEMORY, totals));
  }

  @Test
  void theOracleFollowsLambdasCollectionsAndBuffersAndCountsAnObjectOnce() {
    byte[] shared = new byte[ARRAY_BYTES];
    byte[] captured = new byte[ARRAY_BYTES];
    byte[] outside = new byte[ARRAY_BYTES];
    IntSupplier lambda = () -> captured.length + shared.length + outside.length;
    List<Object> roots =
        List.of(
            Map.of(1, List.of(lambda)),
            ByteBuffer.wrap(shared),
            ByteBuffer.allocate(ARRAY_BYTES).asReadOnlyBuffer());

    assertThat(ReachableBytes.of(roots, each -> each == outside))
        .isBetween(3L * ARRAY_BYTES, 3L * ARRAY_BYTES + 1_000);
  }
}
