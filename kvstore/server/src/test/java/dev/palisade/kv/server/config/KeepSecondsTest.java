package dev.palisade.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The least age of the history, whose default depends on keep-revisions. */
class KeepSecondsTest {
  @Test
  void theDefaultIsTenMinutesUnlessSomeoneHasBoundedTheHistory() throws IOException {
    assertThat(keepSeconds(Map.of())).isEqualTo(600);
    assertThat(keepSeconds(Map.of("keep-revisions", "100000"))).isZero();
  }

  @Test
  void aGivenAgeCounts() throws IOException {
    assertThat(keepSeconds(Map.of("keep-seconds", "0"))).isZero();
    assertThat(keepSeconds(Map.of("keep-seconds", "30", "keep-revisions", "20"))).isEqualTo(30);
    assertThatThrownBy(() -> keepSeconds(Map.of("keep-seconds", "-2")))
        .hasMessageContaining("keep-seconds")
        .hasMessageContaining("is not within -1 to 31536000");
  }

  @Test
  void aLackOfRoomCostsNoHistoryThatSomeoneHasAskedFor() throws IOException {
    assertThat(mayCut(Map.of())).isTrue();
    assertThat(mayCut(Map.of("keep-seconds", "3600"))).isFalse();
    assertThat(mayCut(Map.of("keep-seconds", "3600", "cut-history", "true"))).isTrue();
    assertThat(mayCut(Map.of("keep-seconds", "-1"))).isTrue();
    assertThat(mayCut(Map.of("keep-seconds", "-1", "cut-history", "false"))).isFalse();
  }

  private static boolean mayCut(Map<String, String> given) throws IOException {
    return config(given).storage().mayCutHistory();
  }

  private static long keepSeconds(Map<String, String> given) throws IOException {
    return config(given).edge().keepSeconds();
  }

  private static ServerConfig config(Map<String, String> given) throws IOException {
    Map<String, String> flags = new HashMap<>(given);
    flags.putAll(Map.of("node-id", "1", "cluster-id", "7", "data", "data"));
    flags.put("members", "1=127.0.0.1:7000,127.0.0.1:7001");
    return ServerConfig.load(flags, Map.of(), Optional.empty());
  }
}
