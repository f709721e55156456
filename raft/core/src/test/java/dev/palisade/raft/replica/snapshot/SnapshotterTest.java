package dev.palisade.raft.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.clock.TimeSource;
import dev.palisade.raft.replica.NoSnapshots;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SnapshotterTest {
  private static final long SECOND = 1_000_000_000L;
  private static final NodeId FOLLOWER = new NodeId(2);
  private static final Membership MEMBERS = Membership.ofVoters(List.of(new NodeId(1), FOLLOWER));

  private final Store store = new Store();
  private final List<Snapshot> given = new ArrayList<>();
  private long nowNanos;

  private final Snapshotter snapshotter =
      new Snapshotter(
          store,
          new SnapshotOptions(100, 0, 10),
          MEMBERS,
          (to, message) -> {},
          new TimeSource() {
            @Override
            public long wallMillis() {
              return 0;
            }

            @Override
            public long monotonicNanos() {
              return nowNanos;
            }
          },
          () -> {},
          event -> {});

  @Test
  void whoeverAsksForSnapshotsAgainAndAgainGetsOneASecond() throws IOException {
    snapshotter.takeNow(given::add);
    snapshotter.runOnce();
    assertThat(given).as("the first one comes at once").hasSize(1);

    for (int i = 0; i < 100; i++) {
      snapshotter.takeNow(given::add);
      snapshotter.runOnce();
    }
    assertThat(store.taken).isEqualTo(1);
    assertThat(snapshotter.nextDeadlineNanos()).isEqualTo(SECOND);

    nowNanos = SECOND;
    snapshotter.runOnce();
    assertThat(store.taken).isEqualTo(2);
    assertThat(given).hasSize(101);
    assertThat(snapshotter.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void whatAFollowerFetchesStaysHoweverOftenSomebodyAsksForANewSnapshot() throws IOException {
    snapshotter.takeNow(given::add);
    snapshotter.runOnce();
    Snapshot offered = given.getFirst();
    snapshotter.offered(offered);
    for (int i = 1; i <= 3 * SnapshotRetention.MOST_NEWER; i++) {
      nowNanos = i * SECOND;
      snapshotter.asked(FOLLOWER, new SnapshotMessage.AskParts(offered.reference()));
      snapshotter.takeNow(given::add);
      snapshotter.runOnce();
      assertThat(store.lent).as("after %d s", i).containsExactly(offered.reference());
    }

    for (int i = 0; i <= SnapshotRetention.MOST_NEWER; i++) {
      snapshotter.applied(1, 100);
      snapshotter.runOnce();
    }
    assertThat(store.lent).as("the log has outgrown it").isEmpty();
  }

  @Test
  void questionsOfPeersBeyondTheLimitAreDroppedUntilTheOthersAreAnswered() throws IOException {
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 100; i++) {
        snapshotter.asked(FOLLOWER, new SnapshotMessage.AskParts("snapshot-" + i));
      }
      assertThat(snapshotter.queue()).isEqualTo(new QueueUse("snapshot_messages", 16, 16));
      snapshotter.runOnce();
      assertThat(snapshotter.queue().length()).isZero();
    }
  }

  private static final class Store extends NoSnapshots {
    private int taken;
    private Set<String> lent = Set.of();
    private @Nullable Snapshot newest;

    @Override
    public @Nullable Snapshot newest() {
      return newest;
    }

    @Override
    public Snapshot take(Membership initial) {
      taken++;
      newest = new Snapshot(new EntryId(taken, 1), initial, "snapshot-" + taken);
      return newest;
    }

    @Override
    public void deleteOld(Set<String> references) {
      lent = references;
    }
  }
}
