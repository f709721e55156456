package dev.palisade.harness.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkloadsTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void aLostWriteIsAViolationWithEvidence() throws Exception {
    String right =
        """
        {"process":0,"type":"invoke","f":"write","key":"r0","value":3}
        {"process":0,"type":"ok","f":"write","key":"r0","value":3}
        {"process":1,"type":"invoke","f":"cas","key":"r0","value":[3,4]}
        {"process":1,"type":"ok","f":"cas","key":"r0","value":[3,4]}
        {"process":0,"type":"invoke","f":"read","key":"r0","value":null}
        {"process":0,"type":"ok","f":"read","key":"r0","value":4}
        """;
    assertThat(judge(new RegisterWorkload(), right).getFirst().outcome())
        .isEqualTo(Outcome.VERIFIED);
    CheckResult wrong =
        judge(
                new RegisterWorkload(),
                right.replace(
                    "\"read\",\"key\":\"r0\",\"value\":4", "\"read\",\"key\":\"r0\",\"value\":3"))
            .getFirst();
    assertThat(wrong.outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(folder.resolve(String.valueOf(wrong.history()))).exists();
    assertThat(folder.resolve(String.valueOf(wrong.picture()))).exists();
  }

  @Test
  void aStaleWriteThatLandsIsAViolation() throws Exception {
    String refused =
        """
        {"process":0,"type":"invoke","f":"grant","key":"f0","value":null}
        {"process":0,"type":"ok","f":"grant","key":"f0","value":4,"token":4}
        {"process":1,"type":"invoke","f":"grant","key":"f0","value":null}
        {"process":1,"type":"ok","f":"grant","key":"f0","value":5,"token":5}
        {"process":0,"type":"invoke","f":"write","key":"f0","value":11}
        {"process":0,"type":"fail","f":"write","key":"f0","value":11,"token":4,"fenced":"stale"}
        {"process":1,"type":"invoke","f":"write","key":"f0","value":12}
        {"process":1,"type":"info","f":"write","key":"f0","value":12,"token":5,"error":"lost"}
        {"process":0,"type":"invoke","f":"read","key":"f0","value":null}
        {"process":0,"type":"ok","f":"read","key":"f0","value":[12,null,null]}
        """;
    List<CheckResult> right = judge(new FencedRegisterWorkload(), refused);
    assertThat(right).allSatisfy(each -> assertThat(each.outcome()).isEqualTo(Outcome.VERIFIED));
    assertThat(right.get(1).details()).containsEntry("trials", 1L);
    String unanswered = refused.replace("\"fenced\":\"stale\"", "\"error\":\"no leader\"");
    assertThat(judge(new FencedRegisterWorkload(), unanswered).get(1).outcome())
        .isEqualTo(Outcome.NOTHING_TO_JUDGE);
    // Before any write with the new token, the register model alone cannot detect it.
    String landed = refused.replace("\"type\":\"fail\"", "\"type\":\"ok\"");
    List<CheckResult> wrong = judge(new FencedRegisterWorkload(), landed);
    assertThat(wrong.get(1).outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(wrong.get(1).summary()).contains("token 4 landed although token 5 of f0");
    // The register model detects it by a read of the refused value.
    String seen = refused.replace("[12,null,null]", "[11,null,null]");
    assertThat(judge(new FencedRegisterWorkload(), seen).getFirst().outcome())
        .isEqualTo(Outcome.VIOLATION);
  }

  @Test
  void twoHoldersOfALockAtTheSameTimeAreAViolation() throws Exception {
    String right =
        """
        {"process":0,"type":"invoke","f":"acquire","key":"l0","value":null}
        {"process":0,"type":"ok","f":"acquire","key":"l0","value":4,"token":4}
        {"process":1,"type":"invoke","f":"acquire","key":"l0","value":null}
        {"process":1,"type":"fail","f":"acquire","key":"l0","value":4,"error":"held"}
        {"process":0,"type":"invoke","f":"release","key":"l0","value":null}
        {"process":0,"type":"ok","f":"release","key":"l0","value":4,"token":4}
        {"process":1,"type":"invoke","f":"acquire","key":"l0","value":null}
        {"process":1,"type":"ok","f":"acquire","key":"l0","value":5,"token":5}
        {"process":1,"type":"invoke","f":"release","key":"l0","value":null}
        {"process":1,"type":"info","f":"release","key":"l0","value":null,"token":5}
        """;
    assertThat(judge(new FencedLockWorkload(), right).getFirst().outcome())
        .isEqualTo(Outcome.VERIFIED);
    String twice =
        right.replace(
            "\"type\":\"fail\",\"f\":\"acquire\",\"key\":\"l0\",\"value\":4",
            "\"type\":\"ok\",\"f\":\"acquire\",\"key\":\"l0\",\"value\":9");
    assertThat(judge(new FencedLockWorkload(), twice).getFirst().outcome())
        .isEqualTo(Outcome.VIOLATION);
  }

  @Test
  void aBankThatLosesMoneyIsAViolation() throws Exception {
    String right =
        """
        {"process":0,"type":"invoke","f":"read","value":null}
        {"process":0,"type":"ok","f":"read","value":{"0":100,"1":100,"2":200}}
        """;
    assertThat(judge(new BankWorkload(), right).getFirst().outcome()).isEqualTo(Outcome.VERIFIED);
    assertThat(judge(new BankWorkload(), right.replace("200", "199")).getFirst().outcome())
        .isEqualTo(Outcome.VIOLATION);
  }

  @Test
  void aFullDiskMustLoseNothingAndTakePutsAgain() throws Exception {
    String right =
        """
        {"process":0,"type":"invoke","f":"fill","value":1}
        {"process":0,"type":"ok","f":"fill","value":1}
        {"process":0,"type":"invoke","f":"fill","value":2}
        {"process":0,"type":"fail","f":"fill","value":"no room"}
        {"process":0,"type":"invoke","f":"clear","value":null}
        {"process":0,"type":"ok","f":"clear","value":[1]}
        {"process":0,"type":"invoke","f":"fill","value":3}
        {"process":0,"type":"ok","f":"fill","value":3}
        """;
    assertThat(ofFullDisk(right)).containsExactly(Outcome.VERIFIED, Outcome.VERIFIED);
    assertThat(ofFullDisk(right.replace("[1]", "[]")))
        .containsExactly(Outcome.VIOLATION, Outcome.VERIFIED);
    String stuck =
        right.replace("\"ok\",\"f\":\"fill\",\"value\":3", "\"fail\",\"f\":\"fill\",\"value\":3");
    assertThat(ofFullDisk(stuck)).containsExactly(Outcome.VERIFIED, Outcome.VIOLATION);
    assertThat(ofFullDisk(right.replace("\"no room\"", "2")))
        .containsExactly(Outcome.VERIFIED, Outcome.UNDECIDED);
  }

  @Test
  void aShardWithTwoOwnersOrALostCheckpointIsAViolation() throws Exception {
    String right =
        """
        {"process":0,"type":"invoke","f":"poll","value":null}
        {"process":0,"type":"ok","f":"poll","value":[["took",0,10,0],["held",0,10,500],["wrote",0,10,19],["saved",0,10,1]]}
        {"process":1,"type":"invoke","f":"poll","value":null}
        {"process":1,"type":"ok","f":"poll","value":[["took",0,20,1],["held",0,20,600]]}
        """;
    assertThat(judge(new ShardsWorkload(), right).getFirst().outcome()).isEqualTo(Outcome.VERIFIED);
    assertViolation(new ShardsWorkload(), right.replace("20,1]", "20,0]"), "began at checkpoint 0");
    assertViolation(new ShardsWorkload(), right.replace("19]", "21]"), "write at revision 21");
    assertViolation(new ShardsWorkload(), right.replace("500]", "601]"), "at the same time");
  }

  @Test
  void aDueTimeWithoutExactlyOneRecordIsAViolation() throws Exception {
    String right =
        """
        {"process":0,"type":"invoke","f":"final","value":null}
        {"process":0,"type":"ok","f":"final","value":[["effect",5,6,70,1,5],\
        ["done",5,6,70,1,5],["skipped",6,9,71,1,9],["failed",9,10,72,1,9]]}
        """;
    Workload workload = new SchedulesWorkload();
    assertThat(judge(workload, right).getFirst().outcome()).isEqualTo(Outcome.VERIFIED);
    assertViolation(workload, right.replace("6,9,71", "6,8,71"), "that of second 8 belongs");
    assertViolation(workload, right.replace("72,1,9", "72,2,9"), "written 2 times");
    assertViolation(workload, right.replace("72,1,9", "72,1,8"), "covers the future");
    assertViolation(workload, right.replace("effect\",5,6,70", "effect\",5,6,69"), "wrote at [69]");
    assertViolation(workload, right.replace("effect\",5", "effect\",7"), "7 has writes");
  }

  private void assertViolation(Workload workload, String history, String words) throws IOException {
    CheckResult result = judge(workload, history).getFirst();
    assertThat(result.outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(result.summary()).contains(words);
  }

  private List<Outcome> ofFullDisk(String history) throws Exception {
    return judge(new FullDiskWorkload(), history).stream().map(CheckResult::outcome).toList();
  }

  @Test
  void anUnknownNameIsRefusedWithAListOfKnownOnes() {
    assertThatThrownBy(() -> Workloads.named("register,blank"))
        .hasMessageStartingWith("unknown workload 'blank'; expected one of register, ");
    assertThatThrownBy(() -> Workloads.named("bank,bank")).hasMessageContaining("named twice");
    assertThat(Workloads.all())
        .containsAll(Workloads.named("all"))
        .filteredOn(each -> !Workloads.named("all").contains(each))
        .containsExactly(
            new OneNameWorkload(),
            CounterWorkload.LOCKED,
            new ShardsWorkload(),
            new SchedulesWorkload(),
            new ListAppendWorkload(),
            new KubernetesWorkload(),
            EtcdLockWorkload.LOCKS,
            EtcdLockWorkload.ELECTIONS,
            new FullDiskWorkload(),
            OrdinaryLifeWorkload.STANDARD);
  }

  private List<CheckResult> judge(Workload workload, String lines) throws IOException {
    History history = HistoryFormat.JSONL.parse(lines);
    return workload.judge(history, new Judging(folder, Duration.ofSeconds(20)));
  }
}
