package dev.palisade.kv.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerClusterTest {
  @Test
  void onlyACertifiedCallerStopsOnlyASoleMemberAlsoAfterARestart(@TempDir Path data)
      throws IOException {
    Files.createDirectory(data.resolve("bootstrap"));
    FormerCluster former = new FormerCluster(data);
    assertThat(former.check(true)).isEmpty();

    former.calledBy("b:2380", false);
    assertThat(former.check(true).orElseThrow().passed()).isTrue();
    former.calledBy("b:2380", true);
    assertThat(former.check(false).orElseThrow().passed()).isTrue();
    former.calledBy("b:2380", true);
    assertThat(former.check(true).orElseThrow().passed()).isFalse();
    assertThat(new FormerCluster(data).check(true).orElseThrow().passed()).isFalse();
  }
}
