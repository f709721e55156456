package dev.palisade.kv.edge.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.lock.Ownership;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader ends a lease, and when it notes the time that is left, to the millisecond. */
class LeaseTimingTest {
  /** The monotonic clock overflows in the course of each test. */
  private static final long START_NANOS = Long.MAX_VALUE - 700_000_000;

  private final KvStateMachine machine = new KvStateMachine(new MemoryStore());
  private final Ownership state = machine.ownership();
  private final LeaseClock clock = new LeaseClock();
  private final List<String> written = new ArrayList<>();
  private long term = 1;
  private long lastIndex;
  private long nowMillis;
  private int rounds;

  @Test
  void aSilentLeaseIsNotedAfterHalfOfItsTimeAndEndsAfterAllOfIt() {
    passTo(100);
    long lease = grant(9_000);
    passTo(1_100);
    assertThat(clock.remainingMillis(view(lease), nanos())).isEqualTo(8_000);

    passTo(20_000);

    assertThat(written).containsExactly("4600: 1 has 4501 left", "9100: 1 ends");
    assertThat(rounds).as("rounds on the applying thread").isLessThan(10);
  }

  @Test
  void eachChangeOfLeaderGivesALongLeaseLessThanAMinuteMore() {
    long lease = grant(1_800_000);
    for (long changeMillis : new long[] {849_000, 1_299_000, 1_700_000}) {
      passTo(changeMillis);
      long leftMillis = clock.remainingMillis(view(lease), nanos());
      assertThat(view(lease).remainingMillis() - leftMillis).isBetween(0L, 50_000L);
      term++;
    }

    passTo(1_950_000);

    assertThat(state.lease(lease)).isNull();
    assertThat(written).hasSizeLessThan(70);
  }

  @Test
  void leasesEndInTheOrderOfTheirDeadlinesAndShortOnesWithoutANote() {
    grant(1_999);
    grant(500);
    grant(2_000);
    grant(500);

    passTo(3_000);

    assertThat(written)
        .containsExactly(
            "500: 2 ends", "500: 4 ends", "1000: 3 has 1001 left", "1999: 1 ends", "2000: 3 ends");
  }

  @Test
  void aLateRoundNamesItsLeasesInTheOrderOfTheirIds() {
    for (long ttlMillis : new long[] {9_000, 8_000, 900, 800}) {
      grant(ttlMillis);
    }
    nowMillis = 4_999;

    passTo(5_000);

    assertThat(written)
        .containsExactly(
            "5000: 3 ends", "5000: 4 ends", "5000: 1 has 4001 left", "5000: 2 has 3001 left");
  }

  @Test
  void aLargeLeaseWithALowerIdDoesNotDisplaceOneThatWasDueBefore() {
    long large = grant(1_500);
    long first = grant(1_000);
    for (int i = 0; i < 1_200; i++) {
      byte[] key = TestMachine.bytes("k".repeat(1_000) + i);
      apply(new Command.Put(key, new byte[0], List.of(), false, i < 1_000 ? large : first));
    }
    nowMillis = 1_999;

    passTo(3_000);

    assertThat(written).containsExactly("2000: 2 ends", "2001: 1 ends");
  }

  @Test
  void aClaimThatNobodyRenewsEndsAtTheThirdCheckAndThenTheChecksStop() {
    machine.apply(List.of(TestMachine.membership(++lastIndex, 1, FeatureLevel.SAFE_DEFAULTS)));
    grant(60_000);
    long lease = state.leasesAfter(0, 1).getFirst().id();
    apply(new Command.Acquire("job", lease, "", LockShare.EXCLUSIVE, false));
    byte[] key = TestMachine.bytes("job/" + Long.toHexString(lease));
    apply(new Command.Put(key, new byte[0], List.of(), false, lease));
    long before = lastIndex;

    passTo(2_999);
    assertThat(state.hasClaims()).isTrue();
    passTo(3_000);
    assertThat(state.hasClaims()).isFalse();
    passTo(20_000);
    assertThat(lastIndex - before).isEqualTo(3);
  }

  @Test
  void aRenewalGivesALeaseItsFullTimeFromThatMoment() {
    long lease = grant(9_000);
    passTo(3_000);

    assertThat(clock.renew(view(lease), nanos())).isTrue();

    passTo(20_000);
    assertThat(written).containsExactly("7500: 1 has 4501 left", "12000: 1 ends");
  }

  @Test
  void afterANoteOnlyTheLogRenewsALease() {
    long lease = grant(9_000);
    passTo(5_000);
    assertThat(clock.renew(view(lease), nanos())).isFalse();

    apply(new Command.RenewLeases(List.of(lease)));
    clock.renewedInLog(state, List.of(lease), nanos());

    passTo(20_000);
    assertThat(written)
        .containsExactly("4500: 1 has 4501 left", "9500: 1 has 4501 left", "14000: 1 ends");
  }

  @Test
  void aRenewalInTheLogThatNobodyAnnouncedCountsFromTheNextLook() {
    long askedFor = grant(1_000);
    long due = grant(1_000);
    passTo(400);
    apply(new Command.RenewLeases(List.of(askedFor, due)));
    passTo(600);

    assertThat(clock.remainingMillis(view(askedFor), nanos())).isEqualTo(1_000);

    passTo(3_000);
    assertThat(written).containsExactly("1600: 1 ends", "2000: 2 ends");
  }

  @Test
  void whileItsEndIsOnItsWayALeaseIsNotRenewedHereAndNothingElseIsDecided() {
    long lease = grant(1_000);
    grant(1_001);
    nowMillis = 1_000;
    assertThat(clock.decide(state, term, nanos())).hasSize(1);
    nowMillis = 1_500;

    assertThat(clock.renew(view(lease), nanos())).isFalse();
    assertThat(clock.remainingMillis(view(lease), nanos())).isZero();
    assertThat(clock.isDue(term, nanos(), state)).isFalse();
    assertThat(clock.decide(state, term, nanos())).isEmpty();

    clock.ended(); // It never reached the log.
    passTo(1_501);
    assertThat(written).containsExactly("1501: 1 ends", "1501: 2 ends");
  }

  @Test
  void aNodeThatLeadsAgainGivesEveryLeaseItsFullTime() {
    grant(1_000);
    passTo(899);
    term = 3;

    passTo(3_000);

    assertThat(written).containsExactly("1900: 1 ends");
  }

  @Test
  void aGrantThatComesBeforeTheFirstRoundOfATermRestartsTheOtherLeasesToo() {
    grant(1_000);
    passTo(900);
    term = 3;
    grant(500);

    passTo(3_000);

    assertThat(written).containsExactly("1400: 2 ends", "1900: 1 ends");
  }

  @Test
  void anEndThatWasDecidedInAnEarlierTermIsForgotten() {
    grant(1_000);
    nowMillis = 1_000;
    assertThat(clock.decide(state, term, nanos())).hasSize(1);
    clock.ended();
    term = 3;

    passTo(3_000);

    assertThat(written).containsExactly("2001: 1 ends");
  }

  @Test
  void aRoundThatWasRequestedInAnEarlierTermDecidesNothing() {
    term = 3;
    grant(1_000);
    nowMillis = 1_000;

    assertThat(clock.decide(state, 2, nanos())).isEmpty();
  }

  @Test
  void aLeaderThatHasNotLookedAtALeaseYetReportsWhatTheLogSays() {
    apply(new Command.GrantLease(9_000));

    assertThat(clock.remainingMillis(view(1), nanos())).isEqualTo(9_000);
    assertThat(clock.renew(view(1), nanos())).isTrue();
  }

  @Test
  void theNextLeaderContinuesFromTheNoteAndAddsNotesAtDoublingDistances() {
    grant(9_000);
    passTo(4_999);
    term = 2;

    passTo(20_000);

    assertThat(written)
        .containsExactly(
            "4500: 1 has 4501 left",
            "6000: 1 has 3502 left",
            "6998: 1 has 2504 left",
            "8994: 1 has 508 left",
            "9501: 1 ends");
  }

  @ParameterizedTest
  @CsvSource({"5, 4501: 1 has 4501 left", "6, 1001: 1 has 8001 left"})
  void afterFourTermsWithoutAWordTheFirstNoteComesEarly(long laterTerm, String first) {
    term = 2;
    grant(9_000);
    term = laterTerm;

    passTo(5_000);

    assertThat(written).first().isEqualTo(first);
  }

  @Test
  void aWaiterIsNotedAgainAfterTwoThirdsOfItsTimeAndAHolderIsNot() {
    for (long lease : List.of(grant(60_000), grant(9_000))) {
      apply(new Command.Acquire("job", lease, "worker", LockShare.EXCLUSIVE, false));
    }

    passTo(60_000);

    assertThat(written)
        .containsExactly(
            "4500: 2 has 4501 left",
            "6001: 2 has 3000 left",
            "9000: 2 ends",
            "30000: 1 has 30001 left",
            "60000: 1 ends");
  }

  @Test
  void aFullEntryIsFollowedByAPauseForOtherWrites() {
    for (int i = 0; i <= Limits.LEASES_AT_ONCE; i++) {
      grant(1_000);
    }

    passTo(2_000);

    assertThat(written).hasSize(1_025).endsWith("1000: 1024 ends", "1020: 1025 ends");
  }

  @Test
  void aNewLeaderLearnsOfManyLeasesInTurnsThatFollowAtOnce() {
    for (int i = 0; i < 10_000; i++) {
      apply(new Command.GrantLease(60_000));
    }
    apply(new Command.GrantLease(500));

    passTo(1_000);

    assertThat(written).containsExactly("502: 10001 ends");
  }

  @Test
  void aLeaseKeepsItsDeadlineWhileTheTimersOfManyRevokedOnesAreDropped() {
    grant(1_000);
    passTo(500);
    for (int i = 0; i < 10_010; i++) {
      apply(new Command.RevokeLease(grant(60_000), List.of()));
    }

    passTo(2_000);

    assertThat(written).containsExactly("1000: 1 ends");
  }

  @Test
  void aLeaseOutlivesTheExpiryAndTheTimerOfAnEarlierOneWithItsId() {
    machine.apply(List.of(TestMachine.membership(++lastIndex, 1, FeatureLevel.ANY_NODE)));
    apply(new Command.GrantLeaseAs(7, 1_000));
    clock.granted(state, term, nanos());
    nowMillis = 1_000;
    Command expiry = clock.decide(state, term, nanos()).getFirst();

    apply(new Command.RevokeLease(7, List.of()));
    apply(new Command.GrantLeaseAs(7, 1_500));
    clock.granted(state, term, nanos());
    apply(expiry);
    clock.ended();

    passTo(3_000);
    assertThat(written).containsExactly("2500: 7 ends");
  }

  private long nanos() {
    return START_NANOS + nowMillis * 1_000_000;
  }

  private LeaseView view(long lease) {
    return Objects.requireNonNull(state.lease(lease));
  }

  private long grant(long ttlMillis) {
    apply(new Command.GrantLease(ttlMillis));
    clock.granted(state, term, nanos());
    return lastIndex;
  }

  private void apply(Command command) {
    EntryId id = new EntryId(++lastIndex, term);
    Request request = new Request(null, command);
    machine.apply(
        List.of(new Entry(id, EntryKind.COMMAND, lastIndex, RequestCodec.encode(request))));
  }

  /** As the edge does it: a round runs only when the clock says that one is due. */
  private void passTo(long millis) {
    while (nowMillis < millis) {
      nowMillis++;
      if (clock.isDue(term, nanos(), state)) {
        rounds++;
        for (Command command : clock.decide(state, term, nanos())) {
          describe(command).forEach(text -> written.add(nowMillis + ": " + text));
          apply(command);
          clock.ended();
        }
      }
    }
  }

  private static List<String> describe(Command command) {
    if (command instanceof Command.ExpireLeases(_, var leases)) {
      return leases.stream().map(each -> each.lease() + " ends").toList();
    }
    return ((Command.CheckpointLeases) command)
        .leases().stream()
            .map(each -> each.lease() + " has " + each.remainingMillis() + " left")
            .toList();
  }
}
