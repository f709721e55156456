package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("slow")
class CompareIT {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir private Path folder = Path.of("");

  @Test
  void palisadeAloneIsMeasuredAndWrittenDown() throws Exception {
    int exitCode =
        compare(
            "--peers=none",
            "--rounds=1",
            "--in-flight=1,4",
            "--seconds=1",
            "--warm-up=0",
            "--keys=50",
            "--out=results");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .startsWith("SYSTEM          OPERATION  IN-FLIGHT")
        .contains("grpc-echo       echo", "palisade        get", "palisade-unary  put")
        .contains("\nFDATASYNC OF BYTES  A SECOND");
    assertThat(folder.resolve("results/compare.md")).content().contains("| put | 4 | palisade |");
    assertThat(folder.resolve("results/compare.json")).content().startsWith("{\"machine\": {");
    assertThat(folder.resolve("results/compare.svg")).content().startsWith("<svg ");
  }

  @Test
  void theEtcdPortIsMeasuredWithUpdatesAndListsToo() {
    int exitCode =
        compare(
            "--etcd-api",
            "--rounds=1",
            "--in-flight=4",
            "--seconds=1",
            "--warm-up=0",
            "--keys=1200");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8).lines())
        .filteredOn(row -> row.startsWith("palisade "))
        .map(row -> row.split(" +", -1))
        .map(cells -> cells[1] + " with " + cells[8] + " errors")
        .containsExactly(
            "put with 0 errors", "get with 0 errors", "update with 0 errors", "list with 0 errors");
  }

  @Test
  @Timeout(600)
  void locksAreMeasuredAsJobsAndAsAQueue() {
    int exitCode =
        compare(
            "--locks", "--rounds=1", "--in-flight=4", "--seconds=1", "--warm-up=0", "--keys=50");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8).lines())
        .filteredOn(row -> row.startsWith("palisade "))
        .map(row -> row.split(" +", -1))
        .map(cells -> cells[1] + " with " + cells[8] + " errors")
        .containsExactly(
            "put with 0 errors", "job with 0 errors", "loop with 0 errors", "queue with 0 errors");
    assertThat(out.toString(StandardCharsets.UTF_8))
        .as("no other test builds the drivers of the peers")
        .containsPattern("\ncurator +queue ")
        .containsPattern("\ncurator-txn +queue ");
  }

  @Test
  void aColdStartHasARowForEachIntervalAndOneForTheRestart() {
    int exitCode =
        bench("cold", "--rounds=1", "--intervals=2", "--seconds=1", "--in-flight=4", "--json");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .containsSubsequence(
            "puts_per_second_until_1", "puts_per_second_until_2", "restart_seconds");
  }

  @Test
  @Tag("slow")
  void anOrdinaryDayGoesThroughAllPhasesWithoutAFailedCall() {
    int exitCode = bench("everyday", "--rounds=1", "--seconds=1", "--out=results");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(folder.resolve("results/everyday.md"))
        .content()
        .containsSubsequence(
            "| own memory when idle",
            "| warm, 256 callers",
            "| meanwhile: p99 from an update to its event",
            "| idle again",
            "| calls that failed | 0 (");
  }

  @Test
  void aStoreOfMoreThanOnePageGoesThroughAllSteps() {
    int exitCode =
        bench("large", "--rounds=1", "--keys=10050", "--seconds=1", "--warm-up=0", "--out=results");
    assertThat(exitCode).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
    assertThat(folder.resolve("results/large.md"))
        .content()
        .containsSubsequence(
            "| fill", "| a watch catches up", "| list again", "| all nodes killed");
    assertThat(folder.resolve("results/large.svg")).content().startsWith("<svg ");
  }

  @Test
  void nonsenseIsRefusedBeforeAnythingIsStarted() throws Exception {
    assertThat(compare("--peers=consul")).isEqualTo(ExitCode.USAGE);
    assertThat(compare("--rounds=0")).isEqualTo(ExitCode.USAGE);
    assertThat(bench("cold", "--intervals=0")).isEqualTo(ExitCode.USAGE);
    assertThat(bench("large", "--keys=99")).isEqualTo(ExitCode.USAGE);
    Files.writeString(folder.resolve("file"), "");
    assertThat(compare("--peers=none", "--out=file")).isEqualTo(ExitCode.ERROR);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("cannot create the folder");
  }

  private int compare(String... args) {
    return bench("compare", args);
  }

  private int bench(String name, String... args) {
    String[] command = new String[args.length + 2];
    command[0] = "bench";
    command[1] = name;
    System.arraycopy(args, 0, command, 2, args.length);
    return Palisade.run(
        new CommandEnvironment(
            new ByteArrayInputStream(new byte[0]),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of(),
            folder),
        command);
  }
}
