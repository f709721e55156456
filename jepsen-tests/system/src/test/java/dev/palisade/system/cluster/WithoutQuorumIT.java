package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.system.ProcessCluster;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class WithoutQuorumIT {

  @TempDir private Path folder = Path.of("");

  @Test
  void oneOfThreeNodesRefusesWritesAndLinearizableReadsButAnswersStaleOnes() throws Exception {
    try (ProcessCluster throwAway = ProcessCluster.create(3)) {
      throwAway.start();
      int leader = throwAway.awaitLeader();
      String endpoints = String.join(",", throwAway.endpoints());
      Run.Place place = Run.in(folder).with("PALISADE_ENDPOINTS", endpoints);
      assertThat(place.palisade("put", "a", "1").exitCode()).isEqualTo(ExitCode.OK);
      int survivor = leader; // The hardest case: it leads until it notices.
      for (int node = 1; node <= 3; node++) {
        if (node != survivor) {
          throwAway.cluster().kill(node);
        }
      }

      assertFailsWithoutQuorum(place, "put", "a", "2");
      assertFailsWithoutQuorum(place, "get", "a");
      assertFailsWithoutQuorum(place, "txn", "--then", "put a 3");
      assertFailsWithoutQuorum(place, "fence", "grant", "f");

      Run stale = place.palisade("get", "a", "--stale", "-o", "json", "--timeout=3s");
      assertThat(stale.exitCode()).as(stale.err()).isEqualTo(ExitCode.OK);
      assertThat(stale.out()).contains("\"value\": \"1\"", "\"stale\": true");
      Run status = place.palisade("status", "--timeout=1s");
      assertThat(status.exitCode()).isEqualTo(ExitCode.UNHEALTHY);

      throwAway.start();
      assertThat(place.palisade("put", "b", "1").exitCode()).isEqualTo(ExitCode.OK);
    }
  }

  private static void assertFailsWithoutQuorum(Run.Place place, String... command) {
    String[] args = Arrays.copyOf(command, command.length + 1);
    args[command.length] = "--timeout=1s";
    long start = System.nanoTime();
    Run run = place.palisade(args);
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    assertThat(run.exitCode()).as(command[0] + ": " + run.err()).isEqualTo(ExitCode.NO_QUORUM);
    assertThat(run.out()).isEmpty();
    assertThat(run.err().lines()).hasSize(1);
    assertThat(millis).as("before the deadline that holds unless set").isLessThan(5_000);
  }
}
