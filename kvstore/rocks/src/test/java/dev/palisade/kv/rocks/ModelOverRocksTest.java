package dev.palisade.kv.rocks;

import dev.palisade.kv.state.ModelRun;
import dev.palisade.kv.state.store.Store;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random runs of the state machine with RocksDB, compared with the naive model, with crashes that
 * lose the memtables. On failure the message names the seed; repeat it, or search longer, with
 *
 * <pre>
 *   ./mvnw -pl kvstore/rocks -am test -Dtest=ModelOverRocksTest -Dstate.seed=4711 -Dstate.runs=1
 * </pre>
 */
@Tag("long")
class ModelOverRocksTest {
  /** So small that rows move to files all the time. */
  private static final int SMALL_MEMTABLE_BYTES = 16 << 10;

  @TempDir Path directory;

  @Test
  void theMachineDoesOverRocksDbWhatTheNaiveModelDoesAlsoAfterCrashes() {
    long firstSeed = Long.getLong("state.seed", 1);
    int runs = Integer.getInteger("state.runs", Boolean.getBoolean("tests.full") ? 8 : 3);
    int batches = Integer.getInteger("state.batches", 80);
    for (long seed = firstSeed; seed < firstSeed + runs; seed++) {
      try (RocksCrashes crashes = new RocksCrashes(directory.resolve("seed-" + seed))) {
        new ModelRun(seed, crashes).run(batches);
      } catch (AssertionError | RuntimeException failure) {
        throw new AssertionError(
            "seed %d: %s; repeat with ./mvnw -pl kvstore/rocks -am test -Dtest=ModelOverRocksTest -Dstate.seed=%d -Dstate.runs=1 -Dstate.batches=%d"
                .formatted(seed, failure.getMessage(), seed, batches),
            failure);
      }
    }
  }

  private static final class RocksCrashes implements ModelRun.CrashingStore {
    private final Path directory;
    private RocksStore store;

    RocksCrashes(Path directory) {
      this.directory = directory;
      this.store = new RocksStore(directory, SMALL_MEMTABLE_BYTES);
    }

    @Override
    public Store store() {
      store.allowBlobFiles();
      return store;
    }

    @Override
    public void crash() {
      store.abandon();
      store = new RocksStore(directory, SMALL_MEMTABLE_BYTES);
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
