package dev.palisade.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.fault.FaultPlan.NotRun;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A condition holds from time 100 to 300, and the calls that begin before 200 count. */
class ConditionChecksTest {
  private static final String HELD =
      """
      {"note":"condition","condition":"slow","proven":true,"description":"7 syncs","from":100,"until":200,"time":300}
      """;

  @TempDir private Path folder = Path.of("");

  @Test
  void neitherReadsNorAnswersAfterHealingHideThatWritesStopped() throws IOException {
    assertThat(Service.of(judge(HELD), "slow"))
        .contains(
            new Service(
                new Service.Share(1, 3),
                new Service.Share(1, 1),
                new Service.Share(0, 0),
                180,
                10,
                1,
                "7 syncs"));
  }

  @Test
  void aConditionWithoutEffectOrMeansIsSkippedWithItsReason() throws IOException {
    JsonFields results = judge(HELD.replace("true", "false").replace("7 syncs", "0 syncs"));

    assertThat(Service.of(results, "slow")).isEmpty();
    assertThat(summaries(results, "undecided")).contains("skipped: 0 syncs", "skipped: needs root");
  }

  @Test
  void aNodeThatEndsIsAViolation() throws IOException {
    JsonFields results = judge(HELD + "{\"note\":\"ended\",\"description\":\"n1 exited\"}");

    assertThat(summaries(results, "violation")).containsExactly("ended: n1 exited");
  }

  private static List<String> summaries(JsonFields results, String verdict) {
    return results.objects("checks").stream()
        .filter(check -> verdict.equals(check.get("verdict")))
        .map(check -> check.text("summary", ""))
        .toList();
  }

  private JsonFields judge(String faults) throws IOException {
    RunDirectory run = new RunDirectory(folder);
    new RunFile(
            "etcd",
            List.of("set"),
            List.of("slow"),
            "proxy",
            3,
            2,
            1,
            1,
            "",
            "",
            "",
            List.of(new NotRun("full", "needs root")))
        .write(run.run());
    Files.writeString(run.faults(), faults);
    Files.writeString(
        run.history(),
        """
        {"process":0,"type":"invoke","f":"add","key":"s","value":1,"time":90}
        {"process":0,"type":"ok","f":"add","key":"s","value":1,"time":105}
        {"process":0,"type":"invoke","f":"add","key":"s","value":2,"time":110}
        {"process":0,"type":"ok","f":"add","key":"s","value":2,"time":120}
        {"process":0,"type":"invoke","f":"add","key":"s","value":3,"time":130}
        {"process":0,"type":"fail","f":"add","key":"s","value":3,"time":140}
        {"process":0,"type":"invoke","f":"add","key":"s","value":4,"time":150}
        {"process":1,"type":"invoke","f":"read","key":"s","value":null,"time":190}
        {"process":1,"type":"ok","f":"read","key":"s","value":[1,2],"time":210}
        {"process":1,"type":"invoke","f":"add","key":"s","value":5,"time":220}
        {"process":0,"type":"ok","f":"add","key":"s","value":4,"time":310}
        """);
    Files.writeString(
        run.nodes(),
        """
        {"time":50,"node":1,"term":1,"leader":1}
        {"time":110,"node":2,"term":1,"leader":1}
        {"time":150,"node":2,"term":2,"leader":0}
        {"time":160,"node":2,"term":3,"leader":3}
        {"time":320,"node":2,"term":4,"leader":2}
        """);
    return Results.write(
        run,
        Workloads.named("set"),
        () -> Duration.ofSeconds(20),
        new RunOutcome(false, true, List.of()));
  }
}
