package dev.palisade.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.kv.state.store.TableCensus;
import dev.palisade.raft.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SweepInStepsTest {
  /** The twin has other batches, keeps the deletion in parts, and restarts after each step. */
  @ParameterizedTest
  @CsvSource({"1700, 8, 4", "400, 1000, 4"})
  void eachEntryDropsAFewChangesAndTheSameOnEveryReplica(int keys, int keyBytes, int entries) {
    TestMachine kv = emptied(FeatureLevel.SWEEP_IN_STEPS, keys, keyBytes, 10_000);
    TestMachine twin = emptied(FeatureLevel.SWEEP_IN_STEPS, keys, keyBytes, 70);
    long revision = kv.machine.revision();

    for (int entry = 1; entry <= entries; entry++) {
      kv.run(new Command.Compact(revision));
      twin.run(new Command.Compact(revision));
      twin.reopen();

      assertThat(twin.machine.stateHash()).isEqualTo(kv.machine.stateHash());
      assertThat(twin.machine.compactedRevision()).isEqualTo(revision);
      assertThat(twin.machine.isSweeping()).as("after entry %d", entry).isEqualTo(entry < entries);
    }

    TestMachine older = emptied(FeatureLevel.SWEEP_IN_STEPS - 1, keys, keyBytes, 70);
    older.run(new Command.Compact(revision));
    assertThat(older.machine.isSweeping()).isFalse();
    assertThat(TableCensus.of(older.store))
        .isEqualTo(TableCensus.of(kv.store))
        .isEqualTo(TableCensus.of(twin.store));
  }

  @Test
  void aRestoredStateContinuesItsSweepInStepsBeforeItsClusterHasTheLevel() {
    TestMachine kv = emptied(FeatureLevel.SWEEP_IN_STEPS, 700, 8, 70);
    Command compact = new Command.Compact(kv.machine.revision());
    kv.run(compact);

    kv.machine.forgetMembership();
    kv.machine.continueIn(Continuation.NEW_EPOCH);
    kv.atLevel(FeatureLevel.OLDEST).reopen();
    assertThat(kv.machine.isSweeping()).isTrue();
    kv.run(compact);

    assertThat(kv.machine.isSweeping()).isFalse();
    assertThat(kv.machine.recomputeHash()).isEqualTo(kv.machine.stateHash());
  }

  @Test
  void anOlderLevelLetsRenewalsOvertakeTheSweepOfNarrowRevisions() {
    TestMachine kv = emptied(FeatureLevel.BLOB_FILES, 1_000, 8, 100);
    Request compact = new Request(null, new Command.Compact(kv.machine.revision() - 1));
    List<Long> seen = new ArrayList<>();

    kv.machine.apply(
        List.of(TestMachine.entry(kv.machine.appliedIndex() + 1, 0, compact)),
        () -> seen.add(kv.machine.progress().compactedRevision()));

    assertThat(seen).hasSize(9).containsOnly(0L);
  }

  private static TestMachine emptied(int level, int keys, int keyBytes, int pieceKeys) {
    TestMachine kv = new TestMachine().atLevel(level);
    kv.machine =
        new KvStateMachine(kv.store, Bounds.STANDARD, new StateSizes(1 << 20, 0, pieceKeys));
    for (int from = 0; from < keys; from += 4 * pieceKeys) {
      kv.runTogether(
          IntStream.range(from, Math.min(keys, from + 4 * pieceKeys))
              .mapToObj(i -> TestMachine.put("k".repeat(keyBytes) + i, "v"))
              .toArray(Command[]::new));
    }
    kv.run(new Command.Delete(TestMachine.range("k", "l"), List.of(), false));
    return kv;
  }
}
