package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.Base;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader's own copy of a file is damaged. */
class BaseUploadTest extends BackupRig {
  private final Part part = new Part("file", Base.CHUNK_BYTES + 1, 7);
  private final Source.Held held =
      new Source.Held(
          new Snapshot(new EntryId(9, 1), Membership.ofVoters(List.of(new NodeId(1))), "9-1"),
          0,
          ByteBuffer.allocate(0),
          List.of(part),
          () -> {});
  private final Damage damage = new Damage();
  private final FakeTarget empty = new FakeTarget();

  @Test
  void itReplacesNoChunkOfAnEarlierBase() throws IOException {
    List<Base.StoredFile> earlier = List.of(new Base.StoredFile(part, 3));

    assertThat(new BaseUpload(held, earlier, earlier).sendNext(leader, empty, damage)).isFalse();
    assertThat(empty.objects).isEmpty();
  }

  @Test
  void whatWasSentBeforeTheLeaderNoticedItCountsAsSpoiled() throws IOException {
    BaseUpload upload = new BaseUpload(held, List.of(), List.of());
    assertThat(upload.sendNext(leader, empty, damage)).isTrue();
    leader.hasFiles = false;

    assertThat(upload.sendNext(leader, empty, damage)).isFalse();
    assertThat(damage.spoiled()).containsExactly(empty.objects.firstKey());
  }
}
