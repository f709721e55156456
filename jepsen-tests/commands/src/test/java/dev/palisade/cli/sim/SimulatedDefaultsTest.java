package dev.palisade.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.HeapUse;
import dev.palisade.kv.server.memory.MemoryPlan;
import dev.palisade.kv.server.memory.ProcessMemory;
import dev.palisade.sim.memory.SmallNode;
import dev.palisade.sim.world.Pins;
import dev.palisade.sim.world.Reactions;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Setting;
import dev.palisade.sim.world.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The simulator's settings mean what the server's do, and have the same defaults. */
class SimulatedDefaultsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "pace-millis=0",
        "max-election-timeout-millis=0",
        "keep-revisions=0",
        "backup-backlog-bytes=2048"
      })
  void aSimulatedNodeHasTheSettingsOfAServerWithTheSameFlags(String given, @TempDir Path folder)
      throws IOException {
    Pins pins = Pins.parse(given);
    Map<String, String> flags = new HashMap<>();
    flags.put("node-id", "1");
    flags.put("cluster-id", "1");
    flags.put("members", "1=127.0.0.1:7001,127.0.0.1:7002");
    flags.put("data", folder.resolve("data").toString());
    flags.put("backup-to", folder.resolve("backup").toString());
    pins.values().forEach((name, value) -> flags.put(name.toString(), value.toString()));

    ServerConfig server = ServerConfig.load(flags, Map.of(), Optional.empty());
    ServerSettings simulated = new ServerSettings(pins);

    assertThat(simulated.timeouts()).isEqualTo(server.timeouts());
    assertThat(simulated.edge()).isEqualTo(server.edge());
    assertThat(simulated.get(Setting.BACKUP_BACKLOG_BYTES))
        .isEqualTo(Objects.requireNonNull(server.backup()).backlogBytes());
    assertThat(Settings.steady().detectors()).isEqualTo(server.failures().detectors());
    assertThat(Settings.steady().snapshots()).isEqualTo(server.storage().snapshots());
    assertThat(Reactions.DEFAULT.evictAfterNanos())
        .isEqualTo(server.failures().evictAfterSeconds() * 1_000_000_000L);
  }

  @Test
  void aSmallNodeHasAPartOfEachBudgetOfTheSmallestServer() {
    Properties size = new Properties();
    size.setProperty("palisade.memory.mib", "384");
    MemoryPlan plan = MemoryPlan.of(ProcessMemory.of(212L << 20, 52L << 20, size), Map.of());

    assertThat(
            LongStream.of(
                    SmallNode.CALLS,
                    SmallNode.IN_FLIGHT_OPERATIONS,
                    SmallNode.IN_FLIGHT_BYTES,
                    SmallNode.OPEN_REQUEST_BYTES,
                    SmallNode.ANSWER_BYTES,
                    SmallNode.FORWARDED_BYTES)
                .map(each -> each * SmallNode.DIVISOR))
        .containsExactly(
            plan.get(Budget.CALLS),
            plan.get(Budget.IN_FLIGHT_OPERATIONS),
            plan.get(Budget.IN_FLIGHT_BYTES),
            plan.get(Budget.OPEN_REQUEST_BYTES),
            plan.get(Budget.ANSWER_BYTES),
            HeapUse.FORWARDED.bytes(plan));
  }
}
