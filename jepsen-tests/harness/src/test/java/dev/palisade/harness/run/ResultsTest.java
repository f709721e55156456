package dev.palisade.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.cluster.SplitBrainRule;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.workload.Workload;
import dev.palisade.harness.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks runs whose files are written by the test. */
class ResultsTest {
  private static final RunOutcome ENDING = new RunOutcome(false, true, List.of());

  private static final String BANK =
      """
      {"process":0,"type":"invoke","f":"transfer","value":[0,1,5],"time":1}
      {"process":0,"type":"ok","f":"transfer","value":[0,1,5],"time":2}
      {"process":0,"type":"invoke","f":"read","value":null,"time":3}
      {"process":0,"type":"ok","f":"read","value":{"0":45,"1":355},"time":4}
      """;

  private static final String REGISTER =
      """
      {"process":0,"type":"invoke","f":"write","key":"r0","value":1,"time":1}
      {"process":0,"type":"ok","f":"write","key":"r0","value":1,"time":2}
      {"process":0,"type":"invoke","f":"cas","key":"r0","value":[3,4],"time":3}
      {"process":0,"type":"fail","f":"cas","key":"r0","value":[3,4],"time":4}
      {"process":0,"type":"invoke","f":"read","key":"r0","value":null,"time":5}
      {"process":0,"type":"ok","f":"read","key":"r0","value":1,"time":6}
      """;

  private static final String KILLED =
      """
      {"id":"f1","name":"kill","family":"process","begin":1,"nodes":[1],"links":[]}
      {"id":"f1","end":2,"healed":3}
      """;

  private static final String RANDOM = "{\"note\":\"random\",\"time\":%d}\n";

  @TempDir private Path folder = Path.of("");

  private JsonFields judge(String workload, String history) throws IOException {
    return judge(workload, history, "none", "");
  }

  private JsonFields judge(String workload, String history, String nemesis, String faults)
      throws IOException {
    List<String> words = Arrays.asList(nemesis.split(",", -1));
    RunDirectory directory = new RunDirectory(folder);
    new RunFile(
            "another", List.of(workload), words, "proxy", 3, 1, 7, 1, "command", "", "", List.of())
        .write(directory.run());
    Files.writeString(directory.history(), history);
    Files.writeString(directory.faults(), faults);
    List<Workload> workloads = Workloads.named(workload);
    return Results.write(directory, workloads, () -> Duration.ofSeconds(20), ENDING);
  }

  private static List<String> undecided(JsonFields results) {
    return results.objects("checks").stream()
        .filter(check -> check.text("verdict", "").equals("undecided"))
        .map(check -> check.text("summary", ""))
        .toList();
  }

  @Test
  void aRunInWhichEachFunctionSucceededIsVerified() throws Exception {
    JsonFields results = judge("bank", BANK);
    assertThat(results.text("verdict", "")).isEqualTo("verified");
    assertThat(results.objects("checks")).hasSize(2);
  }

  @Test
  void aBankWithoutASuccessfulReadIsUndecided() throws Exception {
    JsonFields results =
        judge(
            "bank",
            BANK.replace("\"type\":\"ok\",\"f\":\"read\"", "\"type\":\"fail\",\"f\":\"read\""));
    assertThat(results.text("verdict", "")).isEqualTo("undecided");
    assertThat(undecided(results))
        .containsExactly(
            "none of 1 invocations of read succeeded; checks that need them tested nothing");
  }

  @Test
  void aServerThatRefusesEachFencedWriteIsNotVerified() throws Exception {
    String history =
        """
        {"process":0,"type":"invoke","f":"grant","key":"f0","value":null,"time":1}
        {"process":0,"type":"ok","f":"grant","key":"f0","value":4,"token":4,"time":2}
        {"process":0,"type":"invoke","f":"write","key":"f0","value":11,"time":3}
        {"process":0,"type":"fail","f":"write","key":"f0","value":11,"token":4,"fenced":"stale","time":4}
        {"process":0,"type":"invoke","f":"write","key":"f0","value":12,"time":5}
        {"process":0,"type":"info","f":"write","key":"f0","value":12,"token":4,"time":6}
        {"process":1,"type":"invoke","f":"read","key":"f0","value":null,"time":7}
        {"process":1,"type":"ok","f":"read","key":"f0","value":[null,null,null],"time":8}
        """;
    assertThat(undecided(judge("fenced-register", history)))
        .containsExactly(
            "none of 2 invocations of write succeeded; checks that need them tested nothing");
  }

  @Test
  void aCompareAndSetThatNeverSucceedsIsNoReasonForDoubt() throws Exception {
    assertThat(judge("register", REGISTER).text("verdict", "")).isEqualTo("verified");
  }

  @Test
  void aKeyWhoseFinalReadFailedIsReported() throws Exception {
    String unread =
        REGISTER
            + """
            {"process":0,"type":"invoke","f":"read","key":"r0","value":null,"time":7}
            {"process":0,"type":"fail","f":"read","key":"r0","value":null,"time":8}
            """;
    JsonFields results = judge("register", unread);
    assertThat(results.text("verdict", "")).isEqualTo("undecided");
    assertThat(undecided(results))
        .containsExactly(
            "1 of 1 keys had no successful read after healing, so their final values are unknown: r0");
    String again = unread.replace("\"time\":7", "\"time\":6").replace("\"time\":8", "\"time\":7");
    String read =
        """
        {"process":0,"type":"invoke","f":"read","key":"r0","value":null,"time":8}
        {"process":0,"type":"ok","f":"read","key":"r0","value":1,"time":9}
        """;
    assertThat(judge("register", again + read).text("verdict", "")).isEqualTo("verified");
  }

  @Test
  void aRunWithoutAnyOfItsRequestedFaultsIsUndecided() throws Exception {
    JsonFields results = judge("bank", BANK, "kill,pause", "");
    assertThat(undecided(results))
        .containsExactly("no fault was injected, so nothing was tested under faults");
  }

  @Test
  void eachNamedFaultAndOneOfEachNamedFamilyMustBeInjected() throws Exception {
    assertThat(undecided(judge("bank", BANK, "kill,pause", KILLED)))
        .containsExactly("'pause' was requested, but never injected");
    assertThat(judge("bank", BANK, "process", KILLED).text("verdict", "")).isEqualTo("verified");
  }

  @ParameterizedTest
  @ValueSource(strings = {"verified", "undecided", "violation"})
  void aForcedFailoverCountsForTheVerdict(String verdict) throws Exception {
    String failover =
        """
        {"note":"failover","time":4,"check":{"name":"failover","verdict":"%s","summary":"why"}}
        """
            .formatted(verdict);

    assertThat(judge("bank", BANK, "kill", KILLED + failover).text("verdict", ""))
        .isEqualTo(verdict);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "kill-all", "pause", "partition-bridge"})
  void partitionsPausesOrKillsThatAchieveNothingLeaveARunUndecided(String fault) throws Exception {
    JsonFields results =
        judge("bank", BANK, fault, RANDOM.formatted(0) + KILLED.replace("kill", fault));

    assertThat(results.text("verdict", "")).isEqualTo("undecided");
    assertThat(undecided(results)).containsExactly(Achieved.NOTHING);
  }

  @Test
  void aForcedFailoverIsAnEffectAndMildFaultsNeedNone() throws Exception {
    String failover =
        """
        {"note":"failover","time":4,"check":{"name":"failover","verdict":"verified"}}
        """;
    JsonFields forced = judge("bank", BANK, "kill", KILLED + failover + RANDOM.formatted(5));
    JsonFields mild =
        judge("bank", BANK, "delay", RANDOM.formatted(0) + KILLED.replace("kill", "delay"));

    for (JsonFields results : List.of(forced, mild)) {
      assertThat(results.text("verdict", "")).isEqualTo("verified");
      assertThat(results.list("notes")).singleElement().isEqualTo(Achieved.NOTHING);
    }
  }

  @Test
  void whatTheFaultsAchievedAddsUpAcrossRestartsAndMissedPolls() throws Exception {
    Files.writeString(
        folder.resolve("nodes.jsonl"),
        """
        {"time":1,"node":1,"life":"up","role":"LEADER","term":1,"overwritten":2}
        {"time":5,"node":1,"life":"up","role":"FOLLOWER","term":4,"leader":2,"overwritten":5}
        {"time":6,"node":1,"life":"down","term":0}
        {"time":7,"node":1,"life":"up","role":"CANDIDATE","term":5,"overwritten":6}
        """);
    String history =
        BANK.replace("\"time\":4", "\"time\":4,\"term\":3")
            + "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"time\":5}\n";

    JsonFields results = judge("bank", history, "kill", KILLED + RANDOM.formatted(3));

    assertThat(results.text("beforeRandom", ""))
        .contains("1 fault, 1 election, 2 overwritten entries, 0 unknown outcomes");
    assertThat(results.text("random", ""))
        .contains("0 faults, 2 elections, 9 overwritten entries, 1 unknown outcome");
    assertThat(results.number("leaders", 0)).isEqualTo(3);
    assertThat(results.list("notes")).isEmpty();
  }

  @Test
  void aSystemOfAnyNameGetsTheRulesThatItPromises() throws Exception {
    judge("bank", BANK);
    Path file = folder.resolve("run.json");
    String withoutRules = Files.readString(file);
    assertThat(RunFile.splitBrainRules(file)).isEmpty();

    RunFile.read(file).write(file, Set.of(SplitBrainRule.LEADER_STEPS_DOWN));
    assertThat(RunFile.splitBrainRules(file)).containsExactly(SplitBrainRule.LEADER_STEPS_DOWN);

    Files.writeString(file, withoutRules.replace("another", "palisade"));
    assertThat(RunFile.splitBrainRules(file)).hasSize(4);
  }

  @ParameterizedTest
  @CsvSource({"6, false", "8, true"})
  void aWriteThatOverlapsAGrantMustHaveAnEarlierRevision(long revision, boolean isStale)
      throws Exception {
    String history =
        """
        {"process":0,"type":"invoke","f":"grant","key":"f"}
        {"process":0,"type":"ok","f":"grant","key":"f","value":5,"token":5}
        {"process":0,"type":"invoke","f":"write","key":"f","value":1}
        {"process":1,"type":"invoke","f":"grant","key":"f"}
        {"process":1,"type":"ok","f":"grant","key":"f","value":7,"token":7}
        {"process":0,"type":"ok","f":"write","key":"f","value":1,"token":5,"writtenAt":%d}
        """;

    JsonFields results = judge("fenced-register", history.formatted(revision));

    assertThat(results.text("verdict", "").equals("violation")).isEqualTo(isStale);
  }

  @Test
  void halfATransactionIsAViolationWithADrawing() throws Exception {
    String history =
        """
        {"process":0,"type":"invoke","f":"txn","value":[["append",0,1],["append",1,2]]}
        {"process":1,"type":"invoke","f":"txn","value":[["r",0,null],["r",1,null]]}
        {"process":1,"type":"ok","f":"txn","value":[["r",0,[1]],["r",1,[]]]}
        """;

    assertThat(judge("list-append", history).text("verdict", "")).isEqualTo("violation");
    assertThat(folder.resolve("failure-1.html")).content().contains("read skew");
  }

  @Test
  void aRunWhoseNemesisEndedIsUndecided() throws Exception {
    String ended =
        "{\"note\":\"complaint\",\"time\":9,\"description\":\"the nemesis ended: no disk\"}\n";
    JsonFields results = judge("bank", BANK, "kill", KILLED + ended);
    assertThat(results.text("verdict", "")).isEqualTo("undecided");
    assertThat(undecided(results)).containsExactly("the nemesis ended: no disk");
  }

  @Test
  void aCaseThatWasNotProvokedLeavesARunUndecided() throws Exception {
    judge("bank", BANK);
    RunOutcome outcome = new RunOutcome(false, true, List.of(RunOutcome.UNTESTED + "why"));

    JsonFields results =
        Results.write(
            new RunDirectory(folder),
            Workloads.named("bank"),
            () -> Duration.ofSeconds(20),
            outcome);

    assertThat(undecided(results)).containsExactly("why");
  }

  @Test
  void abandonedFinalReadsLeaveARunUndecidedEvenWhenCheckedAgain() {
    Map<String, @Nullable Object> written = new LinkedHashMap<>();
    new RunOutcome(false, false, List.of("a note")).putInto(written);
    RunOutcome again = RunOutcome.of(new JsonFields(written));
    assertThat(again).isEqualTo(new RunOutcome(false, false, List.of("a note")));
    assertThat(CoverageCheck.endOfReads(again))
        .hasValueSatisfying(
            check -> assertThat(check.outcome()).isEqualTo(CheckResult.Outcome.UNDECIDED));
    assertThat(CoverageCheck.endOfReads(ENDING)).isEmpty();
  }
}
