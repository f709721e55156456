package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.harness.internal.programs.Programs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
@Tag("long")
class FailoverIT {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  @Tag("slow")
  void theTimeWithoutAnAcknowledgementIsMeasuredForEachLostLeader() {
    int exitCode = failover("--kills=2", "--by=kill", "--json");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .startsWith("{\"failover\": [{\"by\": \"kill\", \"faults\": 2, \"p50_ms\": ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"palisade", "etcd"})
  @Tag("slow")
  void bothSystemsAreMeasuredWithOneClientAndOneTimeout(String system) {
    assumeTrue(
        system.equals("palisade") || Programs.find("etcd").isPresent(), "etcd is not installed");
    int exitCode =
        failover(
            "--system=" + system,
            "--etcd-api",
            "--election-timeout=1500",
            "--kills=1",
            "--by=stop",
            "--json");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .startsWith("{\"failover\": [{\"by\": \"stop\", \"faults\": 1, \"p50_ms\": ");
  }

  @Test
  void nonsenseIsRefusedBeforeAnythingIsStarted() {
    assertThat(failover("--kills=0")).isEqualTo(ExitCode.USAGE);
    assertThat(failover("--election-timeout=0")).isEqualTo(ExitCode.USAGE);
    assertThat(failover("--by=fire")).isEqualTo(ExitCode.USAGE);
  }

  private int failover(String... args) {
    String[] command = new String[args.length + 2];
    command[0] = "bench";
    command[1] = "failover";
    System.arraycopy(args, 0, command, 2, args.length);
    return Palisade.run(
        new CommandEnvironment(
            new ByteArrayInputStream(new byte[0]),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of(),
            Path.of("")),
        command);
  }
}
