package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.harness.cluster.SmallDisks;
import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.harness.json.JsonFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code palisade chaos conditions} on real nodes of both stores. */
@Tag("slow")
@Timeout(900)
class LastingConditionsIT {
  @Test
  void bothStoresAreMeasuredAndPalisadeServesOnFullAndSlowDisks(@TempDir Path folder)
      throws IOException {
    for (String program : List.of("etcd", "strace")) {
      assumeTrue(Programs.find(program).isPresent(), program + " is not installed");
    }
    SmallDisks.unavailableReason().ifPresent(Assumptions::abort);

    Run run =
        Run.in(folder)
            .palisade(
                "chaos",
                "conditions",
                "--seconds=8",
                "--condition=disk-97,sync-3000ms-all,tls-crowd",
                "-o",
                "json");

    // On a busy machine, chance decides how much of the crowd gets a processor in time.
    assertThat(run.exitCode()).as(run.out() + run.err()).isIn(ExitCode.OK, ExitCode.VIOLATION);
    JsonFields results = JsonFields.parse(run.out(), 1);
    assertThat(results.list("failed")).as(run.out()).allMatch("tls-crowd"::equals);
    for (String store : List.of("palisade", "etcd")) {
      assertThat(results.get(store)).asInstanceOf(MAP).containsEntry("verdict", "verified");
    }
    assertThat(results.objects("conditions"))
        .hasSize(6)
        .filteredOn(row -> "sync-3000ms-all".equals(row.get("condition")))
        .hasSize(2)
        .allSatisfy(
            row -> assertThat(row.number("longest_gap_ms", 0)).isGreaterThanOrEqualTo(3_000));
    assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(folder.toString());
  }
}
