package dev.palisade.harness.run;

import static dev.palisade.harness.verdict.CheckResult.Outcome.VERIFIED;
import static dev.palisade.harness.verdict.CheckResult.Outcome.VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.verdict.CheckResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupCheckTest {
  @Test
  void aRestoredBackupIsVerified(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("backup.json");

    BackupCheck.record(file, () -> Optional.of("restored revision 9"));

    assertThat(BackupCheck.judge(file))
        .get()
        .extracting(CheckResult::outcome, CheckResult::summary)
        .containsExactly(VERIFIED, "restored revision 9");
  }

  @Test
  void aFailedRestoreIsAViolation(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("backup.json");

    BackupCheck.record(
        file,
        () -> {
          throw new ClusterException("another hash");
        });

    assertThat(BackupCheck.judge(file))
        .get()
        .extracting(CheckResult::outcome, CheckResult::summary)
        .containsExactly(VIOLATION, "another hash");
  }

  @Test
  void aRunWithoutABackupHasNoSuchCheck(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("backup.json");

    BackupCheck.record(file, Optional::empty);

    assertThat(BackupCheck.judge(file)).isEmpty();
  }
}
