package dev.palisade.checker.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.check.Report.Result;
import dev.palisade.checker.format.HistoryFormat;
import dev.palisade.checker.history.History;
import dev.palisade.checker.model.NilRead;
import org.junit.jupiter.api.Test;

/** Histories are written with one call per line: process, f, argument, outcome, result. */
class HistoryChecksTest {

  @Test
  void aFunctionThatNeverSucceedsTestedNothing() {
    Report report = new Stats().check(calls("0 add 1 ok 1", "1 read nil fail nil"));
    assertInvalid(report, "read never succeeded");
    assertThat(report.figures()).containsEntry("add ok", 1L).containsEntry("read fail", 1L);
  }

  @Test
  void anIdIsGeneratedOnce() {
    assertValid(new UniqueIds().check(calls("0 generate nil ok 1", "1 generate nil ok 2")));
    assertInvalid(
        new UniqueIds().check(calls("0 generate nil ok 7", "1 generate nil ok 7")),
        "7 was generated on line 2 and 4");
  }

  @Test
  void aSetKeepsWhatItAcknowledgedAndHoldsNothingElse() {
    assertValid(
        new SetCheck()
            .check(
                calls(
                    "0 add 1 ok 1", "1 add 2 info nil", "2 add 3 fail 3", "3 read nil ok [1 2]")));
    assertInvalid(new SetCheck().check(calls("0 add 1 ok 1", "0 read nil ok []")), "1 was acknow");
    assertInvalid(
        new SetCheck().check(calls("0 read nil ok [9]")), "9 is present but was never added");
    assertInvalid(
        new SetCheck().check(calls("0 add 3 fail 3", "0 read nil ok [3]")),
        "3 is present although");
    Report unread = new SetCheck().check(calls("0 add 1 ok 1"));
    assertThat(unread.result()).isEqualTo(Result.UNKNOWN);
  }

  @Test
  void theLastReadNeedNotShowWhatWasAcknowledgedLater() {
    assertValid(new SetCheck().check(calls("0 add 1 ok 1", "1 read nil ok [1]", "0 add 2 ok 2")));
    History overlapping =
        HistoryFormat.EDN.parse(
            """
            {:process 1 :type :invoke :f :read}
            {:process 0 :type :invoke :f :add :value 1}
            {:process 0 :type :ok :f :add :value 1}
            {:process 1 :type :ok :f :read :value []}
            """);
    assertValid(new SetCheck().check(overlapping));
    assertInvalid(
        new SetCheck().check(calls("0 add 1 ok 1", "0 read nil ok []", "0 add 1 ok 1")), "is lost");
  }

  @Test
  void aViolationNamesTheLinesThatProveIt() {
    History lost = calls("0 add 1 ok 1", "1 add 2 ok 2", "0 read nil ok [1]");
    assertThat(new SetCheck().check(lost).proof()).containsExactly(3, 5);
    assertThat(new SetFull(SetFull.Staleness.WRONG).check(lost).proof()).containsExactly(4, 5);
    assertThat(new SetCheck().check(calls("0 add 1 ok 1", "0 read nil ok [1]")).proof()).isEmpty();
    assertThat(new CounterBounds().check(calls("0 add 2 ok 2", "1 read nil ok 1")).proof())
        .containsExactly(4);
    HistoryCheck both = HistoryCheck.all(new Stats(), new SetCheck());
    assertThat(both.check(lost).proof()).containsExactly(3, 5);
  }

  @Test
  void anElementThatReappearsWasStaleAndOneThatDoesNotIsLost() {
    History stale =
        calls("0 add 1 ok 1", "0 read nil ok [1]", "0 read nil ok []", "0 read nil ok [1]");
    assertValid(new SetFull(SetFull.Staleness.ALLOWED).check(stale));
    assertInvalid(new SetFull(SetFull.Staleness.WRONG).check(stale), "the read of line 5 is stale");
    assertInvalid(
        new SetFull(SetFull.Staleness.ALLOWED)
            .check(calls("0 add 1 info nil", "1 read nil ok [1]", "1 read nil ok []")),
        "1 was known but is missing from the read of line 5");
    assertValid(
        new SetFull(SetFull.Staleness.WRONG)
            .check(calls("1 read nil ok []", "0 add 1 ok 1", "1 read nil ok [1]")));
  }

  @Test
  void aCounterStaysWithinTheCertainAndPossibleAdds() {
    assertValid(
        new CounterBounds().check(calls("0 add 2 ok 2", "1 add 3 info nil", "2 read nil ok 5")));
    assertValid(
        new CounterBounds().check(calls("0 add 2 ok 2", "1 add -1 info nil", "2 read nil ok 1")));
    assertInvalid(
        new CounterBounds().check(calls("0 add 2 ok 2", "1 read nil ok 1")),
        "the read of line 4 returned 1; expected 2 to 2");
    assertInvalid(
        new CounterBounds().check(calls("0 add 2 fail 2", "1 read nil ok 2")), "expected 0 to 0");
    History open =
        HistoryFormat.EDN.parse(
            """
            {:process 0 :type :invoke :f :read}
            {:process 1 :type :invoke :f :add :value 4}
            {:process 0 :type :ok :f :read :value 4}
            """);
    assertValid(new CounterBounds().check(open));
  }

  @Test
  void aReadMaySeeTheCountOfAnyInstantWhileItIsOpen() {
    for (String seen : new String[] {"5", "0"}) {
      assertValid(new CounterBounds().check(subtractedDuringARead(seen)));
    }
    assertInvalid(
        new CounterBounds().check(subtractedDuringARead("6")), "returned 6; expected 0 to 5");
  }

  private static History subtractedDuringARead(String seen) {
    return HistoryFormat.EDN.parse(
        """
        {:process 0 :type :invoke :f :add :value 5}
        {:process 0 :type :ok :f :add :value 5}
        {:process 1 :type :invoke :f :read}
        {:process 0 :type :invoke :f :add :value -5}
        {:process 0 :type :ok :f :add :value -5}
        {:process 1 :type :ok :f :read :value %s}
        """
            .formatted(seen));
  }

  @Test
  void aSetNeverShowsWhatNobodyAddedYet() {
    SetFull check = new SetFull(SetFull.Staleness.ALLOWED);
    assertInvalid(check.check(calls("0 add 1 ok 1", "1 read nil ok [1 9]")), "9 is in the read");
    assertInvalid(check.check(calls("0 add 2 fail 2", "1 read nil ok [2]")), "2 is in the read");
    assertInvalid(check.check(calls("1 read nil ok [3]", "0 add 3 ok 3")), "3 is in the read");
    assertInvalid(check.check(calls("0 add 4 ok 4", "1 read nil ok [4 4]")), "twice");
    assertValid(check.check(calls("0 add 5 info nil", "1 read nil ok [5]")));
  }

  @Test
  void anElementThatALaterReadShowsIsNotLostThoughTheReadsOverlap() {
    History overlapping =
        HistoryFormat.EDN.parse(
            """
            {:process 0 :type :invoke :f :add :value 1}
            {:process 0 :type :ok :f :add :value 1}
            {:process 1 :type :invoke :f :read}
            {:process 2 :type :invoke :f :read}
            {:process 2 :type :ok :f :read :value [1]}
            {:process 1 :type :ok :f :read :value []}
            """);
    assertValid(new SetFull(SetFull.Staleness.ALLOWED).check(overlapping));
    assertInvalid(new SetFull(SetFull.Staleness.WRONG).check(overlapping), "is stale");
  }

  @Test
  void withoutAnAnswerThereIsNothingToJudge() {
    assertThat(new TotalQueue().check(calls("0 enqueue 1 fail 1", "1 enqueue 2 info 2")).judged())
        .isZero();
    assertThat(new SetCheck().check(calls("1 add 2 info 2", "0 read nil ok []")).judged()).isZero();
  }

  @Test
  void theValueOfAFailedReadDoesNotMatter() {
    assertValid(
        new SetCheck()
            .check(calls("0 add 1 ok 1", "0 read nil fail #<Timeout>", "0 read nil ok [1]")));
  }

  @Test
  void aReadOfNilIsIgnoredIfItIsUnknown() {
    assertValid(new LongFork().check(calls("0 read nil ok {1 5}", "1 read nil ok nil")));
    assertValid(
        new Bank(1, Bank.Negative.WRONG, NilRead.UNKNOWN)
            .check(calls("0 read nil ok {1 1}", "1 read nil ok nil")));
  }

  @Test
  void aValueThatOnlyTheCompletionNamesWasStored() {
    assertValid(new TotalQueue().check(calls("0 enqueue nil ok 5", "1 dequeue nil ok 5")));
    assertValid(new SetCheck().check(calls("0 add nil ok 5", "1 read nil ok [5]")));
    assertValid(new CounterBounds().check(calls("0 add nil ok 5", "1 read nil ok 5")));
  }

  @Test
  void everyEnqueuedElementIsDequeuedOnce() {
    assertValid(
        new TotalQueue()
            .check(
                calls(
                    "0 enqueue 1 ok 1",
                    "1 enqueue 2 info nil",
                    "0 dequeue nil ok 2",
                    "0 dequeue nil ok 1")));
    assertInvalid(
        new TotalQueue().check(calls("0 enqueue 1 ok 1")), "1 was acknowledged but never");
    assertInvalid(new TotalQueue().check(calls("0 dequeue nil ok 5")), "5 was dequeued but never");
    assertInvalid(
        new TotalQueue()
            .check(calls("0 enqueue 1 ok 1", "0 dequeue nil ok 1", "0 dequeue nil ok 1")),
        "1 was dequeued 2 times");
    Report crashed = new TotalQueue().check(calls("0 enqueue 1 ok 1", "1 dequeue nil info nil"));
    assertThat(crashed.result()).isEqualTo(Result.UNKNOWN);
  }

  @Test
  void theTotalOfABankNeverChanges() {
    Bank bank = new Bank(10, Bank.Negative.WRONG);
    assertValid(bank.check(calls("0 read nil ok {\"a\" 4 \"b\" 6}")));
    assertInvalid(bank.check(calls("0 read nil ok {\"a\" 4 \"b\" 5}")), "add up to 9, not 10");
    assertInvalid(bank.check(calls("0 read nil ok {\"a\" -4 \"b\" 14}")), "account \"a\" is at -4");
    assertValid(
        new Bank(10, Bank.Negative.ALLOWED).check(calls("0 read nil ok {\"a\" -4 \"b\" 14}")));
  }

  @Test
  void aProcessNeverReadsBackInTime() {
    assertValid(new MonotonicReads().check(calls("0 read nil ok 2", "1 read nil ok 1")));
    assertInvalid(
        new MonotonicReads().check(calls("0 read nil ok 2", "0 read nil ok 1")),
        "process 0 reads 1 after it had read 2");
  }

  @Test
  void readsSeeWritesInOneOrder() {
    assertValid(
        new LongFork().check(calls("0 read nil ok {1 nil 2 5}", "1 read nil ok {1 7 2 5}")));
    assertInvalid(
        new LongFork().check(calls("0 read nil ok {1 nil 2 5}", "1 read nil ok {1 7 2 nil}")),
        "one read sees #{2}, the other #{1}");
  }

  @Test
  void checksCanBeCombinedAndAppliedPerKey() {
    HistoryCheck both = HistoryCheck.all(new Stats(), new UniqueIds());
    Report report = both.check(calls("0 generate nil ok 7", "1 generate nil ok 7"));
    assertThat(report.result()).isEqualTo(Result.INVALID);
    assertThat(report.findings()).containsExactly("unique-ids: 7 was generated on line 2 and 4");

    History keyed =
        HistoryFormat.EDN.parse(
            """
            {:process 0 :type :invoke :f :generate :key "a"}
            {:process 0 :type :ok :f :generate :key "a" :value 1}
            {:process 0 :type :invoke :f :generate :key "b"}
            {:process 0 :type :ok :f :generate :key "b" :value 1}
            """);
    assertInvalid(new UniqueIds().check(keyed), "1 was generated");
    assertValid(HistoryCheck.independent(new UniqueIds()).check(keyed));
  }

  private static History calls(String... lines) {
    StringBuilder edn = new StringBuilder();
    for (String line : lines) {
      String[] fields = line.split(" ", 5);
      String event = "{:process " + fields[0] + " :f :" + fields[1] + " :type ";
      edn.append(event).append(":invoke :value ").append(fields[2]).append("}\n");
      edn.append(event).append(':').append(fields[3]).append(" :value ").append(fields[4]);
      edn.append("}\n");
    }
    return HistoryFormat.EDN.parse(edn.toString());
  }

  private static void assertValid(Report report) {
    assertThat(report.findings()).isEmpty();
    assertThat(report.isValid()).isTrue();
  }

  private static void assertInvalid(Report report, String finding) {
    assertThat(report.result()).isEqualTo(Result.INVALID);
    assertThat(report.findings()).anySatisfy(each -> assertThat(each).contains(finding));
  }
}
