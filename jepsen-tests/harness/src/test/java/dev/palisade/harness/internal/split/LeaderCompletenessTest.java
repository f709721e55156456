package dev.palisade.harness.internal.split;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.verdict.CheckResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderCompletenessTest {
  private static final String OLD_LEADER =
      "{\"node\":1,\"life\":\"up\",\"role\":\"LEADER\",\"term\":1,\"commit\":50,\"last\":60}\n";
  private static final String SUCCESSOR =
      "{\"node\":2,\"life\":\"up\",\"role\":\"LEADER\",\"term\":2,\"commit\":1,\"last\":%d}\n";

  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @CsvSource({"49, VIOLATION", "50, VERIFIED"})
  void aSuccessorMayLackOnlyUncommittedEntries(int last, CheckResult.Outcome expected)
      throws IOException {
    assertThat(check(OLD_LEADER + OLD_LEADER + SUCCESSOR.formatted(last))).isEqualTo(expected);
  }

  @Test
  void aRestoredClusterBeginsAnotherLog() throws IOException {
    String down = "{\"node\":1,\"life\":\"down\"}\n";

    assertThat(check(OLD_LEADER + OLD_LEADER + down + SUCCESSOR.formatted(2)))
        .isEqualTo(CheckResult.Outcome.NOTHING_TO_JUDGE);
  }

  private CheckResult.Outcome check(String reports) throws IOException {
    return LeaderCompleteness.check(Files.writeString(folder.resolve("nodes"), reports)).outcome();
  }
}
