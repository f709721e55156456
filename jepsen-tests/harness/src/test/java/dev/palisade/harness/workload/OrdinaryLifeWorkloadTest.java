package dev.palisade.harness.workload;

import static dev.palisade.harness.verdict.CheckResult.Outcome.NOTHING_TO_JUDGE;
import static dev.palisade.harness.verdict.CheckResult.Outcome.VERIFIED;
import static dev.palisade.harness.verdict.CheckResult.Outcome.VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrdinaryLifeWorkloadTest {
  private static final String RIGHT =
      """
      {"process":0,"type":"invoke","f":"census","value":null}
      {"process":0,"type":"ok","f":"census","value":{"n1":{"sessions":0,"heap":20000000}}}
      {"process":0,"type":"invoke","f":"lock","value":[0,100]}
      {"process":0,"type":"ok","f":"lock","value":100}
      {"process":0,"type":"invoke","f":"mistake","value":0}
      {"process":0,"type":"ok","f":"mistake","value":[]}
      {"process":0,"type":"invoke","f":"census","value":null}
      {"process":0,"type":"ok","f":"census","value":{"n1":{"fences":60,"heap":90000000}}}
      {"process":0,"type":"invoke","f":"visit","value":7}
      {"process":0,"type":"ok","f":"visit","value":7}
      {"process":0,"type":"invoke","f":"roles","value":null}
      {"process":0,"type":"ok","f":"roles","value":[]}
      {"process":0,"type":"invoke","f":"fill","value":null}
      {"process":0,"type":"ok","f":"fill","value":[]}
      {"process":0,"type":"invoke","f":"leave","value":null}
      {"process":0,"type":"ok","f":"leave","value":{"n1":{"leases":0,"heap":95000000}}}
      {"process":0,"type":"invoke","f":"restore","value":null}
      {"process":0,"type":"ok","f":"restore","value":[]}
      """;
  private static final String VISITED = "\"ok\",\"f\":\"visit\",\"value\":7";

  @TempDir private Path folder = Path.of("");

  @Test
  void aRunInWhichNothingStaysIsVerified() throws IOException {
    assertThat(outcomes(RIGHT)).containsExactly(VERIFIED, VERIFIED, VERIFIED, VERIFIED, VERIFIED);
  }

  @Test
  void withoutFaultsNoCallMayFail() throws IOException {
    CheckResult served = judge(failedVisit("null")).getFirst();
    assertThat(served.outcome()).isEqualTo(VIOLATION);
    assertThat(served.summary()).endsWith("1 of 3 operations failed, first visit 7: why");
  }

  @Test
  void underFaultsACallMayFailButNotForLackOfRoom() throws IOException {
    Files.writeString(folder.resolve("faults.jsonl"), "{\"name\":\"kill\"}\n");
    assertThat(outcomes(failedVisit("null")).getFirst()).isEqualTo(VERIFIED);
    assertThat(outcomes(failedVisit("\"no room\"")).getFirst()).isEqualTo(VIOLATION);
  }

  @Test
  void aLeaseThatOutlastsTheClientsIsAViolation() throws IOException {
    assertThat(outcomes(RIGHT.replace("\"leases\":0", "\"leases\":1")))
        .containsExactly(VERIFIED, VIOLATION, VERIFIED, VERIFIED, VERIFIED);
  }

  @Test
  void theHeapMayGrowOnlyUntilFencesAreForgotten() throws IOException {
    String grown = RIGHT.replace("95000000", "195000000");
    assertThat(outcomes(grown)).containsExactly(VERIFIED, VERIFIED, VIOLATION, VERIFIED, VERIFIED);
    assertThat(outcomes(grown.replace("\"fences\":60", "\"fences\":100")))
        .containsExactly(VERIFIED, VERIFIED, NOTHING_TO_JUDGE, VERIFIED, VERIFIED);
  }

  @Test
  void aKeyThatARefusedCallWroteIsAViolation() throws IOException {
    assertThat(outcomes(RIGHT.replaceFirst("\\[]", "[\"key a\"]")))
        .containsExactly(VERIFIED, VERIFIED, VERIFIED, VIOLATION, VERIFIED);
  }

  @Test
  void aChoreMustSucceedAndFindNothingWrong() throws IOException {
    String filled = "\"ok\",\"f\":\"fill\",\"value\":[]";
    String found = filled.replace("[]", "[\"stayed full\"]");
    String failed = "\"fail\",\"f\":\"fill\",\"error\":\"why\",\"value\":null";

    for (String end : List.of(found, failed)) {
      CheckResult chores = judge(RIGHT.replace(filled, end)).getLast();
      assertThat(chores.outcome()).isEqualTo(VIOLATION);
      assertThat(chores.summary()).isIn("fill: [stayed full]", "fill: why");
    }
  }

  @Test
  void moreIdleClientsThanANodeAcceptsAreRefused() {
    assertThatThrownBy(() -> new OrdinaryLifeWorkload(1, 1, 801))
        .hasMessageContaining("at most 800 idle clients");
  }

  private static String failedVisit(String result) {
    return RIGHT.replace(VISITED, "\"fail\",\"f\":\"visit\",\"error\":\"why\",\"value\":" + result);
  }

  private List<CheckResult.Outcome> outcomes(String lines) throws IOException {
    return judge(lines).stream().map(CheckResult::outcome).toList();
  }

  private List<CheckResult> judge(String lines) throws IOException {
    return OrdinaryLifeWorkload.STANDARD.judge(
        HistoryFormat.JSONL.parse(lines), new Judging(folder, Duration.ofSeconds(1)));
  }
}
