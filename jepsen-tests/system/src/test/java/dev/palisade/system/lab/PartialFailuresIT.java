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
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes name partial failures. How soon depends on the machine, and is not asserted. */
@Timeout(300)
@Isolated("a node withholds some verdicts while it waits for processors")
@Tag("long")
class PartialFailuresIT {
  @TempDir private Path folder = Path.of("");

  private Run chaos(String options) {
    return Run.in(folder).palisade(("chaos " + options).split(" "));
  }

  @Test
  @Tag("slow")
  void aLinkThatIsCutInOneDirectionIsNamedWithItsDirection() {
    assertNamed("cut-link");
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "tls",
        "dns",
        "lossy-link",
        "heartbeats-only",
        "clock-step",
        "very-slow-disk",
        "stalling-disk"
      })
  void theFailureIsNamed(String failure) {
    assertNamed(failure);
  }

  private void assertNamed(String failure) {
    Run run = chaos("detect --trials=1 -o json --failure=" + failure);
    assertThat(run.out()).as(run.err()).containsPattern("\"named_after_seconds\": \\[\\d");
  }

  @Test
  @Tag("slow")
  void aLeaderWithASlowDiskIsReplaced() {
    Run run = chaos("evacuate --trials=1 -o json --system=palisade --failure=slow");
    assertThat(run.out()).as(run.err()).containsPattern("\"replaced_after_seconds\": \\[\\d");
  }

  @Test
  @Tag("slow")
  void theStalledDiskReallyReachesEtcd() {
    assumeTrue(
        Programs.find("etcd").isPresent() && Programs.find("strace").isPresent(),
        "etcd or strace is not installed");
    Run run = chaos("evacuate --trials=1 -o json --system=etcd --failure=stalled");
    assertThat(run.out()).as(run.err()).containsPattern("\"p99_ms\": \\d{4,}");
  }

  @Test
  void impossibleOptionsAreRefusedBeforeAnythingIsStarted() {
    assertThat(chaos("detect --failure=slow").err())
        .contains("unknown failure 'slow'; expected one of slow-disk, ");
    assertThat(chaos("evacuate --trials=0").exitCode()).isEqualTo(ExitCode.USAGE);
  }
}
