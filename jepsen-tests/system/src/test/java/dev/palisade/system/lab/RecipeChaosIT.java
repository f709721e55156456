package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The recipes, in processes that are killed, paused and cut off. */
@Timeout(900)
@Tag("slow")
class RecipeChaosIT {
  private static final int MAX_SECONDS = 180;

  @TempDir private Path folder = Path.of("");

  @Test
  void shardsHaveOneOwnerAndLoseNoCheckpoint() {
    assertVerified("shards", 60);
  }

  @Test
  void eachDueTimeIsRecordedOnce() {
    assertVerified("schedules", 20);
  }

  /** On a busy machine, a short run has too little to judge; a longer one follows then. */
  private void assertVerified(String workload, int seconds) {
    Run run =
        Run.in(folder)
            .palisade(
                "chaos",
                "run",
                "--workload=" + workload,
                "--nodes=1",
                "--workers=3",
                "--nemesis=none",
                "--seconds=" + seconds,
                "--seed=1");
    if (run.exitCode() == ExitCode.UNDECIDED && seconds < MAX_SECONDS) {
      assertVerified(workload, 3 * seconds);
    } else {
      assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(ExitCode.OK);
      assertThat(run.out()).contains(workload + ": ").startsWith("verified: ");
    }
  }
}
