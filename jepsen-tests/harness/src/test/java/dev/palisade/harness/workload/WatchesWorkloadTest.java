package dev.palisade.harness.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchesWorkloadTest {
  /** Write 1 has a lease, write 2 has none, and write 4 is refused. */
  private static final String HISTORY =
      """
      {"process":0,"type":"invoke","f":"write","key":"w","value":1}
      {"process":0,"type":"ok","f":"write","key":"w","value":5}
      {"process":0,"type":"invoke","f":"write","key":"w","value":2}
      {"process":0,"type":"ok","f":"write","key":"w","value":6}
      {"process":0,"type":"invoke","f":"write","key":"w","value":4}
      {"process":0,"type":"fail","f":"write","key":"w","value":4}
      {"process":1,"type":"invoke","f":"poll","key":"w","value":null}
      {"process":1,"type":"ok","f":"poll","key":"w","value":[%s]}
      """;

  @TempDir private Path folder = Path.of("");

  private CheckResult judge(String items) throws IOException {
    String json = HISTORY.formatted(items.replaceAll("[+-]\\d/.", "\"$0\""));
    return new WatchesWorkload()
        .judge(HistoryFormat.JSONL.parse(json), new Judging(folder, Duration.ofSeconds(10)))
        .getLast();
  }

  @Test
  void aWatchThatDeliversEveryRevisionOnceIsVerified() throws IOException {
    CheckResult result = judge("[1],[5,+1/a,+1/b],[5],[6,+2/a,+2/b],[8,-1/b,-1/a],[9]");
    assertThat(result.outcome()).isEqualTo(Outcome.VERIFIED);
    assertThat(result.summary())
        .isEqualTo("3 deliveries of 3 revisions, with the ends of 1 leases");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [1],[6,+2/a,+2/b]     | revision 6 comes although revision 5 is missing
          [1],[5]               | revision 5 comes although revision 5 is missing
          [5],[5,+1/a,+1/b]     | revision 5 comes after revision 5
          [1],[5,+1/a]          | revision 5 has [+1/a], but [+1/a, +1/b] elsewhere
          [6],[8,-1/a],[9,-1/b] | revision 8 has -1/a without the other key
          [6],[8,-2/a,-2/b]     | revision 8 has -2/a, which no write or lease explains
          [6],[8,+4/a,+4/b]     | revision 8 has +4/a, which no write or lease explains
          [6],[8,+2/a,+2/b]     | revision 8 repeats +2/a of revision 6
          """)
  void eachBrokenGuaranteeIsAViolation(String items, String reason) throws IOException {
    CheckResult result = judge(items);
    assertThat(result.outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(result.summary()).contains(reason);
  }
}
