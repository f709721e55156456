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

class HeldLocksTest {
  /** Client 0 checks its lock, then client 1 acquires it, then client 0 finds that it is lost. */
  private static final String PASSED_ON =
      """
      {"process":0,"type":"invoke","f":"acquire","key":"l0","value":null}
      {"process":0,"type":"ok","f":"acquire","key":"l0","value":4,"token":4}
      {"process":0,"type":"invoke","f":"check","key":"l0","value":null}
      {"process":0,"type":"ok","f":"check","key":"l0","value":true,"token":4}
      {"process":1,"type":"invoke","f":"acquire","key":"l0","value":null}
      {"process":1,"type":"ok","f":"acquire","key":"l0","value":9,"token":9}
      {"process":0,"type":"invoke","f":"check","key":"l0","value":null}
      {"process":0,"type":"ok","f":"check","key":"l0","value":false,"token":4}
      {"process":1,"type":"invoke","f":"check","key":"l0","value":null}
      {"process":1,"type":"ok","f":"check","key":"l0","value":true,"token":9}
      """;

  @TempDir private Path folder = Path.of("");

  private CheckResult judge(Workload workload, String history) throws IOException {
    return workload
        .judge(HistoryFormat.JSONL.parse(history), new Judging(folder, Duration.ofSeconds(10)))
        .getLast();
  }

  @Test
  void twoClientsThatAreSureOfALockAtOnceAreAViolation() throws Exception {
    CheckResult right = judge(new HeldLocksWorkload(), PASSED_ON);
    assertThat(right.outcome()).as(right.summary()).isEqualTo(Outcome.VERIFIED);
    assertThat(right.details()).containsEntry("holds", 2L);
    String both = PASSED_ON.replace("false", "true");
    CheckResult wrong = judge(new HeldLocksWorkload(), both);
    assertThat(wrong.outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(wrong.summary()).contains("2 clients were sure of l0 at once, with tokens [4, 9]");
    CheckResult permits = judge(new HeldLocksWorkload(), both.replace("l0", "s0"));
    assertThat(permits.outcome()).as("a semaphore has room for both").isEqualTo(Outcome.VERIFIED);
  }

  @Test
  void aTokenThatDoesNotRiseIsAViolation() throws Exception {
    String lower = PASSED_ON.replace("9", "3");
    CheckResult wrong = judge(new HeldLocksWorkload(), lower);
    assertThat(wrong.outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(wrong.summary()).contains("token 3 of l0 was granted after a higher one");
  }

  @Test
  void aKindOfLockThatGetsNoTurnIsAViolation() throws Exception {
    assertThat(judge(new OneNameWorkload(), turns(20, "ok")).outcome()).isEqualTo(Outcome.VERIFIED);
    assertThat(judge(new OneNameWorkload(), turns(2, "ok")).outcome()).isEqualTo(Outcome.UNDECIDED);
    CheckResult starved = judge(new OneNameWorkload(), turns(20, "fail"));
    assertThat(starved.outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(starved.summary()).contains("the etcd lock starves: 20 attempts got 0 of 20 turns");
  }

  /** Each turn of the native lock is followed by an attempt at the etcd lock that ends so. */
  private static String turns(int count, String end) {
    String attempt =
        """
        {"process":0,"type":"invoke","f":"acquire","key":"l","value":null}
        {"process":0,"type":"%s","f":"acquire","key":"l","value":%d,"kind":"%s"}
        """;
    StringBuilder history = new StringBuilder();
    for (int turn = 1; turn <= count; turn++) {
      history.append(attempt.formatted("ok", 2 * turn, "native"));
      history.append(attempt.formatted(end, 2 * turn + 1, "etcd"));
    }
    return history.toString();
  }

  @Test
  void aHolderThatIsSureOfALostLockIsAViolationEvenIfItsWriteIsRefused() throws Exception {
    String unsure =
        """
        {"process":0,"type":"invoke","f":"grant","key":"h0","value":null}
        {"process":0,"type":"ok","f":"grant","key":"h0","value":4,"token":4}
        {"process":0,"type":"invoke","f":"write","key":"h0","value":1}
        {"process":0,"type":"ok","f":"write","key":"h0","value":1,"token":4,"sure":true}
        {"process":1,"type":"invoke","f":"grant","key":"h0","value":null}
        {"process":1,"type":"ok","f":"grant","key":"h0","value":9,"token":9}
        {"process":0,"type":"invoke","f":"write","key":"h0","value":2}
        {"process":0,"type":"fail","f":"write","key":"h0","value":2,"token":4,"fenced":"stale"}
        {"process":1,"type":"invoke","f":"write","key":"h0","value":3}
        {"process":1,"type":"ok","f":"write","key":"h0","value":3,"token":9,"sure":true}
        """;
    CheckResult right = judge(new LostLockWorkload(), unsure);
    assertThat(right.outcome()).as(right.summary()).isEqualTo(Outcome.VERIFIED);
    assertThat(right.details()).containsEntry("sure", 2L);
    String sure = unsure.replace("\"fenced\":\"stale\"", "\"fenced\":\"stale\",\"sure\":true");
    CheckResult wrong = judge(new LostLockWorkload(), sure);
    assertThat(wrong.outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(wrong.summary()).contains("token 4 was sure of h0 after token 9 had been granted");
  }
}
