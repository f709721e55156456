package dev.palisade.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShownSettingsTest {
  @Test
  void whatGrantsAccessIsLeftOut() throws IOException {
    ServerConfig config =
        ServerConfig.load(
            Map.of(
                "node-id", "1",
                "cluster-id", "7",
                "data", "data",
                "members", "1=a:7001,a:7002",
                "fence-command", "/bin/ipmi --password hunter2",
                "trace-headers", "x-api-key=hunter2",
                "trace-to", "http://user:hunter2@collector:4318"),
            Map.of(),
            Optional.empty());
    assertThat(config.shown())
        .contains(
            "node-id=1\n",
            "members=1=a:7001,a:7002\n",
            "election-timeout-millis=300\n",
            "fence-command=/bin/ipmi (left out)\n",
            "trace-to=http://(left out)@collector:4318\n")
        .doesNotContain("hunter2");
  }
}
