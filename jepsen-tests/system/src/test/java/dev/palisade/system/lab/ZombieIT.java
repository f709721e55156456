package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A holder that is really stopped, and every place that must refuse it afterwards. */
@Timeout(600)
class ZombieIT {
  @TempDir private Path folder = Path.of("");

  @Test
  void holdersThatAreStoppedPastTheirLeasesChangeNothingWhenTheyWakeUp() {
    Run zombie = Run.in(folder).palisade("demo", "zombie", "--trials", "12", "--timeout=3m");
    assertThat(zombie.exitCode()).as(zombie.out() + zombie.err()).isZero();
    assertThat(zombie.out())
        .containsPattern("  store: token \\d+ of fence 'report-1' is stale: token \\d+ is held by")
        .containsPattern("  SQL table: token \\d+ of fence 'report-1' is stale: the database has")
        .containsPattern("  file service: token \\d+ of fence 'report-1' is stale: token \\d+ was")
        .contains("12 of 12 late holders were refused by the store, the SQL table and the file")
        .containsPattern("each learned of its loss within \\d+ ms after SIGCONT");
  }
}
