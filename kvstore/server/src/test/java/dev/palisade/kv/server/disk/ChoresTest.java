package dev.palisade.kv.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.server.PalisadeServer;
import dev.palisade.kv.server.StoreWithoutSnapshots;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.service.NodeStorage;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.runtime.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChoresTest {
  @Test
  void votersBeginTheirMergesTwelveSecondsApart() {
    assertThat(secondsOfMerges(0)).containsExactly(0, 1, 2, 36, 37, 38);
    assertThat(secondsOfMerges(1)).containsExactly(12, 13, 14, 48, 49, 50);
    assertThat(secondsOfMerges(2)).containsExactly(24, 25, 26, 60, 61, 62);
  }

  @Test
  void furtherVotersAndLearnersShareTheseTurns() {
    assertThat(secondsOfMerges(3)).isEqualTo(secondsOfMerges(0));
    assertThat(secondsOfMerges(-1)).isEqualTo(secondsOfMerges(2));
  }

  @Test
  void aNodeThatGetsNoWritesTakesASnapshotToCheckItsRows(@TempDir Path folder) throws IOException {
    String members =
        "1=127.0.0.1:%d,127.0.0.1:%d".formatted(LoopbackPorts.next(), LoopbackPorts.next());
    Map<String, String> flags =
        Map.of(
            "node-id",
            "1",
            "cluster-id",
            "7",
            "data",
            folder.toString(),
            "members",
            members,
            "segment-bytes",
            "1048576");
    AtomicBoolean isTaken = new AtomicBoolean();
    NoSnapshots snapshots =
        new NoSnapshots() {
          @Override
          public Snapshot take(Membership initial) {
            isTaken.set(true);
            return new Snapshot(EntryId.ZERO, initial, "empty");
          }
        };
    NodeStorage storage =
        new NodeStorage(new StoreWithoutSnapshots(new MemoryStore(), true), snapshots);
    try (PalisadeServer server =
        PalisadeServer.start(
            ServerConfig.load(flags, Map.of(), Optional.empty()), storage, (_, _) -> {})) {
      Chores chores = new Chores(server.node().replica(), storage.storage());
      AtomicLong wallMillis = new AtomicLong();
      Awaitility.await("a snapshot")
          .atMost(Duration.ofSeconds(30))
          .until(
              () -> {
                chores.lookAt(wallMillis.addAndGet(9_000));
                return isTaken.get();
              });
    }
  }

  private static List<Integer> secondsOfMerges(int rank) {
    return IntStream.range(0, 72)
        .filter(second -> Chores.mayMerge(rank, second * 1_000L))
        .boxed()
        .toList();
  }
}
