package dev.palisade.harness.run;

import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.verdict.CheckResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Whether the continuous backup restores the state of the cluster. That needs running nodes, so the
 * answer is kept in a file, from which the run can be judged again.
 */
final class BackupCheck {
  private BackupCheck() {}

  /** Records the answer of {@link dev.palisade.harness.cluster.SystemUnderTest#verifyBackup}. */
  static void record(Path file, Supplier<Optional<String>> verification) throws IOException {
    Optional<Map<String, String>> answer;
    try {
      answer = verification.get().map(text -> Map.of("restored", text));
    } catch (ClusterException e) {
      answer = Optional.of(Map.of("failure", String.valueOf(e.getMessage())));
    }
    if (answer.isPresent()) {
      Files.writeString(file, JsonText.of(answer.get()) + "\n");
    }
  }

  /** Empty if the run had no backup. */
  static Optional<CheckResult> judge(Path file) throws IOException {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    JsonFields answer = RunFile.fields(file);
    return Optional.of(
        CheckResult.of(
            "the backup restores the state",
            answer.has("restored") ? CheckResult.Outcome.VERIFIED : CheckResult.Outcome.VIOLATION,
            answer.text("restored", answer.text("failure", "")),
            Map.of()));
  }
}
