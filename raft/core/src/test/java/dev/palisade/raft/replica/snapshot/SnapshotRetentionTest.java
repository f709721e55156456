package dev.palisade.raft.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotRetentionTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Snapshot FIRST = snapshot("first", 100);

  private final SnapshotRetention retention = new SnapshotRetention();

  private static Snapshot snapshot(String reference, long index) {
    return new Snapshot(
        new EntryId(index, 1), Membership.ofVoters(List.of(new NodeId(1))), reference);
  }

  @Test
  void aSnapshotIsKeptWhileAFollowerAsksForItsParts() {
    retention.offered(FIRST, 0);
    retention.asked("first", 9 * SECOND);

    assertThat(retention.lowestIndex(18 * SECOND)).isEqualTo(100);
    assertThat(retention.lowestIndex(20 * SECOND)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aFollowerThatFetchesMoreSlowlyThanTheLogGrowsDoesNotKeepItForever() {
    retention.offered(FIRST, 0);
    for (int newer = 1; newer <= SnapshotRetention.MOST_NEWER; newer++) {
      retention.tookAnother();
      retention.asked("first", newer * SECOND);
      assertThat(retention.lowestIndex(newer * SECOND)).as("after %d", newer).isEqualTo(100);
    }
    retention.tookAnother();
    retention.asked("first", 17 * SECOND);

    assertThat(retention.references(17 * SECOND)).isEmpty();
    retention.asked("first", 18 * SECOND);
    assertThat(retention.lowestIndex(18 * SECOND)).as("it was given up").isEqualTo(Long.MAX_VALUE);
    retention.offered(snapshot("newest", 900), 18 * SECOND);
    assertThat(retention.references(18 * SECOND)).containsExactly("newest");
  }
}
