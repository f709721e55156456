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

class KubernetesChecksTest {
  /** The keys b and c share a lease, which is promised until second 6. */
  private static final Script RIGHT =
      new Script(
          """
          0 ok   grant    lease:7,ttl:5
          0 ok   put      target:a,data:u,expected:0,revision:2
          0 info put      target:a,data:v,expected:2
          0 fail put      target:a,data:w,expected:2,revision:3,pairs:[A3]
          0 ok   put      target:b,data:x,lease:7,expected:0,revision:4
          0 ok   put      target:c,data:y,lease:7,expected:0,revision:5
          1 ok   renew    ttl:5,lease:7
          1 ok   get      parts:[{from:a,to:b,limit:1,serializable:true,revision:2,pairs:[A2],count:1}]
          1 ok   delete   target:a,expected:3,revision:6
          1 ok   list     parts:[{from:a,to:z,limit:2,at:5,revision:6,pairs:[A3,B4],count:3,more:true}]
          1 ok   watch    prefix:a,after:1,parts:[{pairs:[A2,A3],previous:[null,A2]},{revision:5}]
          1 ok   compact  at:4
          1 fail list     parts:[{from:a,to:z,limit:2,at:3,compacted:true}]
          1 ok   watch    after:2,parts:[{compacted:4}]
          2 ok   record   after:0,parts:[{pairs:[A2,A3,B4,C5,A6]}]
          6 ok   watch    after:5,parts:[{pairs:[A6]},{pairs:[B7,C7]}]
          7 fail renew    lease:7,ended:true
          9 ok   catch-up revision:9,after:6,parts:[{pairs:[B7,C7,E9]}]
          """,
          Map.of(
              "A2", "[a,u,2,2,1,0]",
              "A3", "[a,v,2,3,2,0]",
              "B4", "[b,x,4,4,1,7]",
              "C5", "[c,y,5,5,1,7]",
              "A6", "[a,_,0,6,0,0]",
              "B7", "[b,_,0,7,0,0]",
              "C7", "[c,_,0,7,0,0]",
              "E9", "[end,_,9,9,1,0]"));

  @TempDir private Path folder = Path.of("");

  @Test
  void aRightHistoryIsVerified() throws IOException {
    assertThat(RIGHT.judge(folder))
        .extracting(CheckResult::outcome)
        .containsOnly(CheckResult.Outcome.VERIFIED);
  }

  @ParameterizedTest
  @CsvSource({"ok   catch-up,fail catch-up", "ok   record,info record"})
  void aHistoryOfRevisionsWithAGapIsUndecided(String piece, String lost) throws IOException {
    assertThat(RIGHT.with(piece, lost).judge(folder))
        .extracting(CheckResult::outcome)
        .containsOnly(CheckResult.Outcome.UNDECIDED);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          6 ok   watch | 2 info revoke lease:7; 2 ok watch
          6 ok   watch | 2 ok revoke lease:7,revision:7; 2 ok watch
          ok   delete   target:a,expected:3,revision:6 | info delete target:a,expected:3
          ok   compact | info compact
          0 fail put | 0 info put target:a,data:never,expected:3; 0 fail put
          after:2,parts:[{compacted:4}] | after:2,parts:[{pairs:[A3],previous:[null]}]
          """)
  void whatEtcdAllowsIsNoViolation(String piece, String allowed) throws IOException {
    assertThat(RIGHT.with(piece, allowed).violations(folder)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          serializable:true, | '' | has revision 2, but the put on line 11 saw revision 5
          expected:3,revision:6 | expected:3,revision:5 | has revision 5, but the put
          expected:3,revision:6 | expected:3,revision:5 | shares its revision
          data:u,expected:0 | data:u,expected:1 | succeeded although its compare did not hold
          data:w,expected:2 | data:w,expected:3 | failed although its compare held
          pairs:[A3] | pairs:[A2] | read [a='u'
          B4,C5,A6 | B4,A6 | was acknowledged, but that revision has []
          info put | fail put | explains a='v'
          data:v,expected:2 | data:v,expected:0 | explains a='v'
          0 info put | 0 ok watch prefix:z,parts:[{revision:3}]; 0 info put | explains a='v'
          C7,E9 | C7,[a,u,8,8,1,0],E9 | explains a='u' at revision 8
          ok   delete | fail get | explains the deletion of a
          A2,A3,B4 | A2,[a,v,2,3,3,0],B4 | cannot follow a='u'
          A2,A3,B4 | A2,[a,v,3,3,2,0],B4 | cannot follow a='u'
          C7,E9 | C7,[a,_,0,8,0,0],E9 | cannot follow an absent key
          [A3,B4] | [B4,C5] | at revision 5 returned [b=
          count:3 | count:2 | counted 2 keys instead of 3
          ,more:true | '' | 2 of 3 keys with more=false
          pairs:[A2], | pairs:[A3], | at revision 2 returned [a='v'
          at:3,compacted | at:4,compacted | nobody had compacted
          compacted:true | future:true | is in the future
          compacted:true | revision:6,pairs:[A3],count:1 | answered after a compaction
          {pairs:[A6]}, | '' | instead of the deletion of a
          {pairs:[A6]} | {pairs:[A6]},{pairs:[A6]} | instead of nothing
          {pairs:[B7,C7]} | {pairs:[B7]},{pairs:[C7]} | revision 7 without the deletion of c
          [A2,A3], | [A3,A2], | instead of a='u'
          {revision:5} | {revision:6} | revision 6 without the deletion of a
          {revision:5} | {revision:2} | went back to revision 2
          {revision:5} | {pairs:[B4]} | instead of nothing
          [null,A2] | [null,null] | previous version null
          [null,A2] | [null,A3] | previous version a='v'
          {compacted:4} | {compacted:5} | which no compaction explains
          after:2 | after:3 | which no compaction explains
          6 ok   watch | 5 ok watch | explains the deletion of b
          B7,C7,E9 | B7,[c,_,0,8,0,0],E9 | explains the deletion of b
          7 fail renew | 7 ok renew lease:7,ttl:5; 7 fail renew | explains the deletion of b
          1 ok   renew | 1 fail renew ended:true, | before its time and without a revoke
          1 ok   renew | 1 ok grant | granted before
          1 ok   renew | 1 ok revoke lease:7,revision:5; 1 ok renew | left a key of the lease
          1 ok   renew | 1 ok revoke lease:7,revision:5; 1 ok renew | after the lease was revoked
          """)
  void eachWrongAnswerIsAViolation(String piece, String wrong, String reason) throws IOException {
    assertThat(RIGHT.with(piece, wrong).violations(folder))
        .anyMatch(summary -> summary.contains(reason));
    assertThat(folder.resolve("failure-1.jsonl")).isNotEmptyFile();
  }
}
