package dev.palisade.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Many random runs of the state machine in memory, compared with a naive model. On failure the
 * message names the seed; repeat it, or search longer, with
 *
 * <pre>
 *   ./mvnw -pl kvstore/state -am test -Dtest=ModelTest -Dstate.seed=4711 -Dstate.runs=1
 * </pre>
 */
@Tag("long")
class ModelTest {
  /** Enough for every kind of outcome. */
  private static final int COVERING_RUNS = 40;

  private static final Set<String> ALL_KINDS =
      new TreeSet<>(
          List.of(
              "PutDone",
              "DeleteDone",
              "TxnDone FLAT",
              "TxnDone PAGED",
              "TxnDone WHOLE",
              "Impossible FUTURE_REVISION",
              "Impossible NO_SUCH_KEY",
              "Impossible LEASE_EXISTS",
              "RevisionCompacted",
              "NotHolder",
              "LockedNatively",
              "Compacted",
              "Granted",
              "Released",
              "ExternalDeclared",
              "Protected",
              "Unprotected",
              "SessionOpened",
              "SessionClosed",
              "SessionsExpired",
              "LeaseGranted",
              "LeasesRenewed",
              "LeasesCheckpointed",
              "LeasesExpired",
              "LeaseRevoked",
              "LeasesRevoked",
              "LeaseEnded",
              "Acquired",
              "SpareAcquired",
              "Left",
              "Proclaimed",
              "Fenced STALE",
              "Fenced NEVER_MINTED",
              "Fenced RELEASED",
              "Fenced HELD",
              "Fenced NO_SUCH_FENCE",
              "Fenced PARENT_ENDED",
              "RefusalsNoted",
              "Unguarded",
              "QuotaSet",
              "QuotaRemoved",
              "OverQuota",
              "Invalid",
              "NoRoom",
              "FenceDeleted",
              "AnswersDropped",
              "HoldingsEnded",
              "NoSuchSession"));

  @Test
  void theMachineDoesWhatTheNaiveModelDoesHoweverItIsBatchedAndWhereverItCrashes() {
    long firstSeed = Long.getLong("state.seed", 1);
    int runs =
        Integer.getInteger("state.runs", Boolean.getBoolean("tests.full") ? 150 : COVERING_RUNS);
    int batches = Integer.getInteger("state.batches", 80);
    TreeSet<String> kinds = new TreeSet<>();
    for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
      try (MemoryCrashes crashes = new MemoryCrashes()) {
        ModelRun run = new ModelRun(seed, crashes);
        run.run(batches);
        kinds.addAll(run.outcomeKinds());
      } catch (AssertionError | RuntimeException failure) {
        throw new AssertionError(
            "seed %d: %s; repeat with ./mvnw -pl kvstore/state -am test -Dtest=ModelTest -Dstate.seed=%d -Dstate.runs=1 -Dstate.batches=%d"
                .formatted(seed, failure.getMessage(), seed, batches),
            failure);
      }
    }
    // An outcome that never occurs was never compared.
    assertThat(runs < COVERING_RUNS ? ALL_KINDS : kinds).isEqualTo(ALL_KINDS);
  }

  private static final class MemoryCrashes implements ModelRun.CrashingStore {
    private final MemoryStore store = new MemoryStore();

    @Override
    public Store store() {
      return store;
    }

    @Override
    public void crash() {
      store.loseUnflushed();
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
