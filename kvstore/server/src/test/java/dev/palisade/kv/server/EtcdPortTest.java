package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import java.io.IOException;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdPortTest {
  @Test
  void aClientConnects(@TempDir Path directory) throws IOException {
    try (EtcdCluster cluster = EtcdCluster.ofOne(directory)) {
      Awaitility.await()
          .untilAsserted(
              () ->
                  assertThat(cluster.channel().getState(true)).isEqualTo(ConnectivityState.READY));
    }
  }
}
