package dev.palisade.raft.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.SnapshotStore;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class SentSnapshotsTest {
  @Test
  void aFetchThatContinuesCountsThePartsBeforeItsPlace() {
    SentSnapshots sent = new SentSnapshots();
    NodeId replica = new NodeId(2);
    sent.answered(
        replica,
        new SnapshotMessage.Parts(
            "9-1",
            List.of(new SnapshotStore.Part("a", 100, 0), new SnapshotStore.Part("b", 50, 0))));
    assertThat(sent.of(replica)).isEqualTo(new SentSnapshots.Progress(0, 150));

    sent.answered(replica, new SnapshotMessage.Bytes("9-1", "b", 20, 0, ByteBuffer.allocate(10)));
    assertThat(sent.of(replica)).isEqualTo(new SentSnapshots.Progress(130, 150));
    assertThat(sent.of(new NodeId(3)).allBytes()).isZero();

    sent.answered(replica, new SnapshotMessage.Gone("9-1"));
    assertThat(sent.of(replica).allBytes()).isZero();
  }
}
