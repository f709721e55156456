package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.harness.internal.programs.Programs;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code palisade chaos storm} measures what it says. Its verdict depends on the machine. */
@Timeout(240)
@Tag("long")
class StormIT {
  @TempDir private Path folder = Path.of("");

  private Run storm(String options) {
    return Run.in(folder)
        .palisade(("chaos storm --length=2s --warm-up=2s --json " + options).split(" "));
  }

  @Test
  @Tag("slow")
  void aFloodIsMeasuredAtTheClientsAndAtTheNodes() {
    Run flood = storm("--trigger=flood");
    assertThat(flood.out())
        .as(flood.err())
        .containsPattern("\"after\": [1-9]")
        .containsPattern("\"resident_mib\": \\[[1-9]")
        .contains("\"leases_lost\": 0");
  }

  @Test
  @Tag("slow")
  void etcdGetsTheSamePutsRangesAndRenewals() {
    assumeTrue(Programs.find("etcd").isPresent(), "etcd is not installed");
    Run ranges = storm("--system=etcd --trigger=ranges");
    assertThat(ranges.out())
        .as(ranges.err())
        .containsPattern("\"before\": [1-9]")
        .contains("\"clients\": \"grpc\"", "\"leases_lost\": 0");
  }

  @Test
  void impossibleOptionsAreRefusedBeforeAnythingIsStarted() {
    assertThat(storm("--runs=0").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(storm("--system=etcd --clients=ours").err()).contains("Palisade's protocol");
  }
}
