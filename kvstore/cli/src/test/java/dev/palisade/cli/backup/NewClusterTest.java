package dev.palisade.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.store.Continuation;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class NewClusterTest {
  @Test
  void theStartCommandCanBePastedWhateverTheFolder() {
    NewCluster cluster =
        new NewCluster(8, 1, "1=127.0.0.1:7001,127.0.0.1:7002", Continuation.NEW_EPOCH);

    assertThat(cluster.startLine(Path.of("/srv/data"))).contains(" --data /srv/data --members");
    assertThat(cluster.startLine(Path.of("/srv/it's new")))
        .contains(" --data '/srv/it'\\''s new' --members");
    assertThat(NewCluster.startAsEtcd(Path.of("/srv/a b"))).contains("--data-dir '/srv/a b'");
  }
}
