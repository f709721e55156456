package dev.palisade.harness.internal.revision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.verdict.CheckResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockChecksTest {
  /** Lease 2 gives up while lease 1 holds, and gets the lock with its second call. */
  private static final Script LOCK =
      new Script(
          """
          0 ok   grant    lease:1,ttl:5
          0 ok   grant    lease:2,ttl:5
          0 ok   lock     lease:1,owner:job/1,since:2,revision:2
          0 info lock     lease:2
          1 ok   write    target:state,data:x,owner:job/1,since:2,revision:4
          1 ok   unlock   lease:1,owner:job/1,since:2,revision:5
          2 ok   lock     lease:2,owner:job/2,since:5,revision:5
          3 info unlock   lease:2,owner:job/2,since:5
          4 ok   catch-up revision:9,after:0,parts:[{pairs:[A2,B3,S4,A5,B6,E9]}]
          """,
          Map.of(
              "A2", "[job/1,_,2,2,1,1]",
              "B3", "[job/2,_,3,3,1,2]",
              "S4", "[state,x,4,4,1,0]",
              "A5", "[job/1,_,0,5,0,0]",
              "B6", "[job/2,_,0,6,0,0]",
              "E9", "[end,_,9,9,1,0]"));

  private static final Script ELECTION =
      new Script(
          """
          0 ok   grant    lease:1,ttl:5
          0 ok   grant    lease:2,ttl:5
          0 ok   leader   pairs:[]
          0 ok   campaign lease:1,data:a,owner:job/1,since:2,revision:2
          0 info campaign lease:2,data:b
          0 ok   leader   revision:3,pairs:[A2]
          1 ok   proclaim lease:1,target:job/1,data:x,owner:job/1,since:2,revision:4
          1 info resign   lease:1,owner:job/1,since:2
          1 ok   observe  pairs:[A4,B3]
          2 ok   campaign lease:2,data:b,owner:job/2,since:3,revision:6
          2 fail proclaim lease:1,target:job/1,data:y,owner:job/1,since:2,deposed:true
          3 ok   resign   lease:2,owner:job/2,since:3,revision:7
          4 ok   catch-up revision:9,after:0,parts:[{pairs:[A2,B3,A4,A6,B7,E9]}]
          """,
          Map.of(
              "A2", "[job/1,a,2,2,1,1]",
              "B3", "[job/2,b,3,3,1,2]",
              "A4", "[job/1,x,2,4,2,1]",
              "A6", "[job/1,_,0,6,0,0]",
              "B7", "[job/2,_,0,7,0,0]",
              "E9", "[end,_,9,9,1,0]"));

  @TempDir private Path folder = Path.of("");

  @Test
  void rightHistoriesAreVerified() throws IOException {
    assertThat(CheckResult.worst(LOCK.judge(folder))).isEqualTo(CheckResult.Outcome.VERIFIED);
    assertThat(CheckResult.worst(ELECTION.judge(folder))).isEqualTo(CheckResult.Outcome.VERIFIED);
  }

  @Test
  void aHolderMayLoseItsKeyWithItsLease() throws IOException {
    assertThat(LOCK.with("info unlock", "info revoke").violations(folder)).isEmpty();
    assertThat(LOCK.with("info unlock", "fail unlock").with("4 ok", "5 ok").violations(folder))
        .isEmpty();
  }

  @Test
  void onlyAWaiterThatGaveUpMayLoseItsKey() throws IOException {
    Script neverHeld = LOCK.with("info unlock", "fail unlock").with("2 ok   lock", "2 fail lock");
    assertThat(neverHeld.violations(folder)).isEmpty();
    assertThat(neverHeld.with("info lock", "fail lock").violations(folder))
        .anyMatch(summary -> summary.contains("explains the deletion of job/2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          info unlock | fail unlock | deleted at revision 6, with a live lease
          3 info unlock | 3 ok watch prefix:z,parts:[{revision:6}]; 3 info unlock | with a live lease
          0 info lock | 0 ok lock owner:job/2,since:3,revision:3, | still waited behind another
          0 info lock | 0 ok lock owner:job/1,since:3,revision:3, | belongs to another lease
          since:5,revision:5 | since:6,revision:6 | job/2 did not exist
          since:2,revision:5 | since:2,revision:4 | was acknowledged, but left job/1
          data:x,owner:job/1 | data:x,owner:job/2 | although its compare did not hold
          B6,E9 | B6,[job/1,_,7,7,1,1],E9 | explains job/1
          """)
  void eachWrongAnswerOfALockIsAViolation(String piece, String wrong, String reason)
      throws IOException {
    assertThat(LOCK.with(piece, wrong).violations(folder))
        .anyMatch(summary -> summary.contains(reason));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          A6,B7 | [job/2,_,0,5,0,0],A6 | was never the first during the call
          3 ok   resign | 3 fail resign | deleted at revision 7, with a live lease
          0 info campaign | 0 ok campaign owner:job/2,since:3,revision:3, | still waited behind another
          pairs:[A2] | pairs:[B3] | returned [job/2
          revision:3,pairs:[A2] | pairs:[] | found no leader
          [A4,B3] | [B3,A4] | named job/1='x'
          [A4,B3] | [A2,A4] | named job/1='a'
          leader   revision:3,pairs:[A2] | observe pairs:[B3] | named job/2
          1 ok   proclaim | 1 fail proclaim owner:job/1,since:2,deposed:true; 1 ok proclaim | its client led
          A6,B7 | [job/1,x,2,5,3,1],A6,B7 | explains job/1='x' at revision 5
          """)
  void eachWrongAnswerOfAnElectionIsAViolation(String piece, String wrong, String reason)
      throws IOException {
    assertThat(ELECTION.with(piece, wrong).violations(folder))
        .anyMatch(summary -> summary.contains(reason));
  }
}
