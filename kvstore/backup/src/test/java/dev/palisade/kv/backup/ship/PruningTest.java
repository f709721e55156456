package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PruningTest implements Archive {
  private final TreeMap<String, byte[]> objects = new TreeMap<>();

  @Test
  void anUnchangedFileIsNotSentAgainAndOutlivesItsFirstBase() throws IOException {
    Part kept = new Part("1.sst", 2L * Base.CHUNK_BYTES, 1);
    List<Base.StoredFile> first =
        List.of(new Base.StoredFile(kept, 5), new Base.StoredFile(new Part("2.sst", 1, 2), 5));
    first.forEach(file -> file.chunks().forEach(name -> put(name, new byte[1])));
    new Base(5, 5).write(this, new Base.Contents(ByteBuffer.allocate(0), first));
    Snapshot snapshot =
        new Snapshot(new EntryId(9, 1), Membership.ofVoters(List.of(new NodeId(1))), "9-1");

    BaseUpload second =
        new BaseUpload(
            new ArchivedState.Held(snapshot, 9, ByteBuffer.allocate(0), List.of(kept), () -> {}),
            first);
    second.base().write(this, second.contents());
    Pruning pruning = new Pruning(this, second.base());
    while (pruning.step(this)) {}

    assertThat(BaseUpload.stillThere(first, this)).containsExactly(first.getFirst());
    assertThat(second.hasSentFiles()).isTrue();
    assertThat(objects.keySet())
        .hasSize(3)
        .contains(second.base().name())
        .containsAll(first.getFirst().chunks());
  }

  @Override
  public void put(String name, byte[] content) {
    objects.put(name, content);
  }

  @Override
  public byte[] get(String name) {
    return objects.get(name);
  }

  @Override
  public List<Archive.Item> list(String folder, String after, int most) {
    return objects.subMap(after, false, folder + "~", false).keySet().stream()
        .map(name -> new Archive.Item(name, 1))
        .toList();
  }

  @Override
  public void delete(String name) {
    objects.remove(name);
  }
}
