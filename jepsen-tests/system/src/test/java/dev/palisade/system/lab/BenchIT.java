package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Timeout(120)
@Tag("long")
@Isolated("a benchmark takes every processor, and waits for thousands of commits in a row")
class BenchIT {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  @Tag("slow")
  void putsAreMeasuredOnAThrowAwayCluster() {
    int exitCode =
        bench("put", "--in-flight=1,32", "--seconds=1", "--warm-up=1", "--keys=100", "--json");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .startsWith("{\"operation\": \"put\", \"unary\": false")
        .contains("\"in_flight\": 1,", "\"in_flight\": 32,", "\"p99_ms\": ", "\"errors\": {}");
  }

  @Test
  @Tag("slow")
  void getsAreMeasuredThroughUnaryCalls() {
    int exitCode =
        bench("get", "--unary", "--in-flight=8", "--seconds=1", "--warm-up=0", "--keys=50");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("IN-FLIGHT  OPS/S  P50 MS");
  }

  /** A step that fails, or finds a wrong number of keys, fails the command. */
  @Test
  @Tag("slow")
  @Timeout(1_800)
  void theSweepTimesEachFeatureThroughEachInterfaceThatHasIt() {
    int exitCode = bench("sweep", "--alone", "--rounds=1", "--warm-up=0");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    Map<String, Set<String>> interfaces = new TreeMap<>();
    for (String row : out.toString(StandardCharsets.UTF_8).lines().skip(1).toList()) {
      String[] cells = row.split(" +", -1);
      interfaces.computeIfAbsent(cells[0], _ -> new TreeSet<>()).add(cells[1]);
    }
    assertThat(interfaces)
        .hasSize(22)
        .containsEntry("range", Set.of("java", "grpc", "json", "command"))
        .containsEntry("election", Set.of("java", "grpc", "json", "command"))
        .containsEntry("backup", Set.of("grpc", "json", "command"))
        .containsEntry("view", Set.of("java"));
  }

  @Test
  void nonsenseIsRefusedBeforeAnythingIsStarted() {
    assertThat(bench("put", "--seconds=0")).isEqualTo(ExitCode.USAGE);
    assertThat(bench("put", "--in-flight=0")).isEqualTo(ExitCode.USAGE);
    assertThat(bench("sweep", "--rounds=0")).isEqualTo(ExitCode.USAGE);
    assertThat(bench("sweep", "--only=weight")).isEqualTo(ExitCode.USAGE);
    assertThat(bench("scan")).isEqualTo(ExitCode.USAGE);
  }

  private int bench(String... args) {
    String[] command = new String[args.length + 1];
    command[0] = "bench";
    System.arraycopy(args, 0, command, 1, args.length);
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
