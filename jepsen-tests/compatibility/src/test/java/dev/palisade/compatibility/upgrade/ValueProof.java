package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.client.UnguardedException;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A prefix that 0.5.0 has protected without {@code --require-revision}. The value of its lock is a
 * proof until the feature level rises, and none afterwards. The revision is one throughout.
 */
final class ValueProof implements Workload {
  private static final String LOCK = "by-value-lock";
  private static final String PREFIX = "by-value/";
  private static final String HOLDER = "me";

  private final MixedCluster cluster;
  private final PalisadeClient root;
  private final long lockRevision;

  /** Only the command of the release can still ask for such a protection. */
  ValueProof(MixedCluster cluster, Application beside, Path release, Path folder)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    root = beside.root();
    lockRevision = root.put(LOCK, HOLDER).revision();
    Subprocess.succeed(
        MixedCluster.command(
            release,
            "fence",
            "protect",
            PREFIX,
            "--lock-key=" + LOCK,
            "--endpoints=" + String.join(",", cluster.endpoints()),
            "--login=" + Files.writeString(folder.resolve("login"), beside.rootToken()),
            "--timeout=" + PATIENCE.toSeconds() + "s"),
        PATIENCE);
    assertWrites(byValue());
  }

  @Override
  public void check() {
    assertWrites(byRevision());
    boolean hadRisen = hasRisen();
    try {
      assertWrites(byValue());
      assertThat(hadRisen).as("a value is a proof after the level has risen").isFalse();
    } catch (UnguardedException refusal) {
      assertThat(hasRisen()).as("the level has risen before: %s", refusal).isTrue();
    }
  }

  @Override
  public void finish() {
    long written = assertWrites(byRevision());

    assertThatThrownBy(() -> assertWrites(byValue())).isInstanceOf(UnguardedException.class);
    assertThat(root.get(PREFIX + "key").kv().orElseThrow().modRevision()).isEqualTo(written);
  }

  private boolean hasRisen() {
    return cluster.endpoints().stream()
        .anyMatch(node -> root.status(node).featureLevel() >= FeatureLevel.SAFE_DEFAULTS);
  }

  private Txn byValue() {
    return root.txn().ifValueEquals(LOCK, HOLDER);
  }

  private Txn byRevision() {
    return root.txn().ifModRevisionEquals(LOCK, lockRevision);
  }

  private static long assertWrites(Txn proof) {
    var result = proof.thenPut(PREFIX + "key", "written").commit();
    assertThat(result.succeeded()).isTrue();
    return result.revision();
  }
}
