package dev.palisade.cli;

import static dev.palisade.cli.Run.ok;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The commands on an encrypted archive of format 1 that a node wrote. Its snapshots have the
 * revisions 4 and 6, and the entries 19 to 25 make revision 5.
 */
class ArchiveCommandsTest {
  private static final String NEWEST = "2026-12-28T06:49:21.781Z+0";
  private static final String HASH = "content hash 7c2688f74739b6f7d101742a3e6c2c21";

  @TempDir Path folder;

  @BeforeEach
  void copy() throws IOException {
    Path fixture = Repository.root().resolve("kvstore/cli/src/test/resources/archive-1");
    Files.createDirectory(folder.resolve("target"));
    try (Stream<Path> all = Files.walk(fixture)) {
      for (Path each : all.toList()) {
        Files.copy(each, folder.resolve("target/cluster-1-a").resolve(fixture.relativize(each)));
      }
    }
    Files.writeString(folder.resolve("key"), "ab".repeat(32));
  }

  @Test
  void itOpensWhole() {
    assertThat(ok(run("list"))).contains("from 2026-12-28T06:48:34.579Z+0 to " + NEWEST);
    assertThat(ok(run("verify", "--deep"))).contains(HASH);
    assertThat(ok(restore("--at-time=2026-12-28T07:48:42+01:00")))
        .startsWith("restored revision 5");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--at-revision=3",
        "--at-revision=7",
        "--at-time=2027-01-01T00:00:00Z",
        "--keep-revisions"
      })
  void withoutAMomentWithinItNothingIsRestored(String option) {
    assertThat(restore(option).err()).contains("to " + NEWEST);
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @Test
  void aMissingPieceIsNamedAndNeverSkipped() throws IOException {
    Files.delete(object("log/0000000000000019"));

    assertThat(run("verify").err()).contains("entries 19 to 25 are missing");
    assertThat(restore("--at-time=2026-12-28T06:49:00Z").err())
        .contains("entries 19 to 25 are missing", "to 2026-12-28T06:48:34.579Z+0, and from");
  }

  @Test
  void aDamagedPieceIsNamedWithTheNewestMomentBeforeIt() throws IOException {
    Path piece = object("log/0000000000000048");
    byte[] bytes = Files.readAllBytes(piece);
    bytes[100] ^= 1;
    Files.write(piece, bytes);

    assertThat(restore("--at-time=" + NEWEST).err())
        .contains(piece.getFileName() + " is damaged", "to 2026-12-28T06:49:16.173Z+0");
  }

  @Test
  void anOlderSnapshotAndTheLogReplaceADamagedOne() throws IOException {
    Files.delete(object("000010.sst"));

    Run restored = restore("--at-time=" + NEWEST);
    assertThat(ok(restored)).contains(HASH);
    assertThat(restored.err()).contains("000010.sst is missing");
  }

  @Test
  void theListLeavesOutMomentsWhoseSnapshotHasACutFile() throws IOException {
    Files.write(object("00000000a795f852"), new byte[200]);
    assertThat(ok(run("list")))
        .contains("every moment from 2026-12-28T06:49:16.173Z+0 to " + NEWEST);

    Files.delete(object("000008.sst"));
    assertThat(ok(run("list"))).contains("can restore nothing");
  }

  @Test
  void aRevisionFromASnapshotNamesTheTimeForTheOtherNodes() {
    Run restored = restore("--at-revision=4");
    assertThat(ok(restored)).startsWith("restored revision 4");
    assertThat(restored.err()).contains("other nodes with --at-time 2026-12-28T06:48:34.579Z+0");
  }

  @Test
  void aScriptThatReadsJsonIsWarnedOfASmallJump() {
    Run restored = restore("--at-time=" + NEWEST, "--revision-jump=small", "-ojson");
    assertThat(ok(restored)).startsWith("{");
    assertThat(restored.err()).contains("the jump is small");
  }

  @Test
  void itNeedsItsKey() throws IOException {
    Files.writeString(folder.resolve("key"), "cd".repeat(32));

    assertThat(run("verify").err()).contains("has another key");
    assertThat(Run.in(folder).palisade("snapshot", "list", "target").err())
        .contains("is encrypted");
  }

  @Test
  void amongSeveralClustersTheUserChooses() throws IOException {
    Files.createDirectory(folder.resolve("target/cluster-1-b"));

    assertThat(run("list").err()).contains("cluster-1-a, cluster-1-b");
    ok(Run.in(folder).palisade("snapshot", "list", "target/cluster-1-a", "--key-file=key"));
  }

  private Path object(String partOfName) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(each -> each.toString().contains(partOfName)).findFirst().orElseThrow();
    }
  }

  private Run restore(String... options) {
    Stream<String> node =
        Stream.of(
            "--data=data",
            "--node-id=1",
            "--cluster-id=2",
            "--members=1=127.0.0.1:7001,127.0.0.1:7002");
    return run("restore", Stream.concat(Stream.of(options), node).toArray(String[]::new));
  }

  private Run run(String command, String... options) {
    return Run.in(folder)
        .palisade(List.of("snapshot", command, "target", "--key-file=key"), options);
  }
}
