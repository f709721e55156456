package dev.palisade.kv.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFolderTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Membership ALONE = Membership.ofVoters(List.of(SELF));
  private static final Charter CHARTER = new Charter(ALONE, "", "data");
  private static final Identity IDENTITY = new Identity(7, SELF, ALONE, CHARTER);
  private static final Founding VOTE = new Founding(CHARTER, SELF, 128, 64, 7);

  @Test
  void aKillBetweenTheTwoMovesKeepsTheVoteAndNoState(@TempDir Path data) throws IOException {
    try (NodeFolder folder = new NodeFolder(data)) {
      folder.save(VOTE);
    }
    for (String left : List.of("state/db", "bootstrap/draft/log", "other")) {
      Files.createDirectories(data.resolve(left));
    }
    try (NodeFolder folder = new NodeFolder(data)) {
      folder.tidy();
      assertThat(DurableFiles.names(data)).containsExactly("bootstrap", "other");
      assertThat(folder.vote(CHARTER, SELF)).isEqualTo(VOTE);
      assertThat(folder.vote(new Charter(ALONE, "", "other"), SELF).promised()).isZero();

      folder.draftState(Files.createDirectory(data.resolve("built")));
      folder.install(IDENTITY, 16, new EntryId(1, 1), 5);
      assertThat(folder.hasNode()).isTrue();
      assertThat(folder.identity()).isEqualTo(IDENTITY);
      assertThat(folder.vote(CHARTER, SELF).promised()).isZero();
    }
  }

  @Test
  void aStateWhoseLogWasLostIsKept(@TempDir Path data) throws IOException {
    Path state = Files.createDirectories(data.resolve("state"));
    try (NodeFolder folder = new NodeFolder(data)) {
      assertThatThrownBy(folder::tidy).hasMessageContaining("its log is missing");
    }
    assertThat(state).exists();
  }

  @Test
  void anEmptiedLogIsRefusedButOneThatNeverBeganIsNot(@TempDir Path data) throws IOException {
    try (NodeFolder folder = new NodeFolder(data)) {
      folder.install(IDENTITY, 16);
      Files.createDirectory(data.resolve("state"));
      folder.tidy();

      DurableFiles.delete(data.resolve("log"));
      Files.createDirectories(data.resolve("log/lost+found"));
      assertThatThrownBy(folder::tidy).hasMessageContaining("the files of its log are missing");
      Files.delete(data.resolve("state"));
      assertThatThrownBy(folder::tidy).hasMessageContaining("the files of its log are missing");
    }
  }

  @Test
  void aKillBeforeTheLogIsInPlaceLeavesNoTraceOfANode(@TempDir Path data) throws IOException {
    try (NodeFolder folder = new NodeFolder(data)) {
      folder.install(IDENTITY, 16);
      Files.move(
          data.resolve("log"),
          Files.createDirectory(data.resolve("bootstrap/draft")).resolve("log"));
      folder.tidy();
      assertThat(data.resolve("bootstrap/identity")).doesNotExist();
    }
  }

  @Test
  void theMessagesOfEtcdAreNotTakenForANode(@TempDir Path data) throws IOException {
    Path messages =
        Files.createFile(Files.createDirectory(data.resolve("log")).resolve("etcd.log"));

    try (NodeFolder folder = new NodeFolder(data)) {
      assertThatThrownBy(folder::tidy).hasMessageContaining("'log' is not the log of a node");
    }
    assertThat(messages).exists();
  }

  @Test
  void noDamagedIdentityIsBelieved(@TempDir Path data) throws IOException {
    try (NodeFolder folder = new NodeFolder(data)) {
      folder.install(IDENTITY, 16);
      Path file = data.resolve("bootstrap/identity");
      byte[] intact = Files.readAllBytes(file);
      for (int at = 0; at < intact.length; at++) {
        byte[] damaged = intact.clone();
        damaged[at] ^= 2;
        Files.write(file, damaged);
        assertThatThrownBy(folder::identity).hasMessageContaining("says which member this is");
      }
    }
  }
}
