package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RenewLeasesResponse;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leases without a thread or a store: a test says what is answered, and when. */
final class LeaseKeeperTest {
  private static final long MILLIS = 1_000_000;
  private static final long TTL = 9_000;

  private final ManualTime time = new ManualTime();
  private long sleptMillis;

  /** 0 if a test answers by itself. */
  private long roundTripNanos;

  private final List<Call> sent = new ArrayList<>();
  private final LeaseKeeper keeper = new LeaseKeeper(time, this::now, this::send);

  private ClockReading now() {
    return new ClockReading(time.nanoTime(), time.nanoTime() + sleptMillis * MILLIS);
  }

  private void send(Call call) {
    call.fill(Operation.newBuilder());
    sent.add(call);
    if (roundTripNanos > 0) {
      time.schedule(() -> answer(call), roundTripNanos);
    }
  }

  private static List<Long> leasesIn(Call renewal) {
    Operation.Builder operation = Operation.newBuilder();
    renewal.fill(operation);
    return operation.getRenewLeases().getLeasesList();
  }

  private Call last() {
    return sent.get(sent.size() - 1);
  }

  private static void answer(Call renewal, Long... ended) {
    renewal.answered(
        Result.newBuilder()
            .setRenewLeases(RenewLeasesResponse.newBuilder().addAllEnded(List.of(ended)))
            .build());
  }

  /** Remembers what it heard, with the time in milliseconds since its grant. */
  private final class Holder implements LeaseKeeper.Holder {
    private final long grantedNanos = time.nanoTime();
    private final List<String> heard = new ArrayList<>();
    private boolean healthy = true;

    @Override
    public boolean wantsRenewal() {
      return healthy;
    }

    @Override
    public void renewed(LeaseWindow window) {
      heard.add("renewed until " + (window.safeUntilNanos() - grantedNanos) / MILLIS);
    }

    @Override
    public void lost(LeaseLoss loss) {
      heard.add(loss + " at " + (time.nanoTime() - grantedNanos) / MILLIS);
    }
  }

  private Holder grant(long lease, long ttlMillis) {
    Holder holder = new Holder();
    var unused = keeper.keep(lease, 0, new LeaseWindow(now(), ttlMillis * MILLIS), holder);
    return holder;
  }

  @Test
  void theHolderHearsOfItsLossBeforeTheStoreCanGiveTheLeaseAway() {
    Holder holder = grant(1, TTL);
    time.passMillis(2_999);
    assertThat(sent).isEmpty();
    time.passMillis(1);
    assertThat(sent).as("a renewal after a third of the time").hasSize(1);
    time.passMillis(5_909);
    assertThat(holder.heard).isEmpty();
    time.passMillis(1);
    assertThat(holder.heard).containsExactly("NOT_RENEWED at 8910");
    answer(last());
    time.passMillis(60_000);
    assertThat(holder.heard).as("nothing follows a loss").hasSize(1);
    assertThat(sent).hasSize(1);
  }

  @Test
  void aLateAnswerCountsFromTheMomentItsRenewalWasSent() {
    Holder holder = grant(1, TTL);
    time.passMillis(8_000);
    answer(last());
    assertThat(holder.heard).containsExactly("renewed until " + (3_000 + 8_910));
    time.passMillis(1);
    assertThat(sent).as("the next one is due at once").hasSize(2);
  }

  @Test
  void aMachineThatSleptLosesItsLeasesAlthoughItsMonotonicClockStoodStill() {
    Holder holder = grant(1, 60_000);
    time.passMillis(1_500);
    sleptMillis = 120_000;
    time.passMillis(1_000);
    assertThat(holder.heard).containsExactly("CLOCK_JUMPED at 2000");
  }

  @Test
  void aShortSleepBringsTheNewsOfALossForwardByItsLength() {
    Holder holder = grant(1, 10_000);
    time.passMillis(4_500);
    sleptMillis = 800;
    time.passMillis(10_000);
    assertThat(holder.heard).containsExactly("NOT_RENEWED at 9100");
  }

  @Test
  void anAnswerAfterTheEndOfTheWindowDoesNotBringTheLeaseBack() {
    Holder holder = grant(1, 10_000);
    time.passMillis(9_500);
    sleptMillis = 500;
    answer(last());
    assertThat(holder.heard).containsExactly("NOT_RENEWED at 9500");
  }

  @Test
  void aHolderWhoseProbeFailsIsNotRenewedForEver() {
    Holder holder = grant(1, TTL);
    holder.healthy = false;
    time.passMillis(4_000);
    assertThat(sent).isEmpty();
    holder.healthy = true;
    time.passMillis(250);
    assertThat(sent).as("it has recovered in time").hasSize(1);
    answer(last());
    holder.healthy = false;
    time.passMillis(TTL);
    assertThat(holder.heard).hasSize(2).last().asString().startsWith("PROBE_FAILED at ");
    assertThat(sent).hasSize(1);
  }

  @Test
  void aRefusedRenewalIsSentAgainUntilTheTimeIsOver() {
    Holder holder = grant(1, TTL);
    time.passMillis(3_000);
    last().refused(Error.getDefaultInstance());
    time.passMillis(250);
    assertThat(sent).hasSize(2);
    answer(last());
    assertThat(holder.heard).containsExactly("renewed until " + (3_250 + 8_910));
  }

  @Test
  void renewalsGoOnForADayAndTheirEndIsNotSilent() {
    roundTripNanos = MILLIS;
    Holder holder = grant(1, TTL);
    time.passMillis(86_400_000);
    assertThat(holder.heard)
        .hasSizeGreaterThan(28_000)
        .allMatch(event -> event.startsWith("renewed"));
    roundTripNanos = 0;
    time.passMillis(TTL);
    assertThat(holder.heard).last().asString().startsWith("NOT_RENEWED");
  }

  @Test
  void leasesThatAreDueTogetherShareAMessageAndEachHearsItsOwnEnd() {
    Holder first = grant(1, TTL);
    time.passMillis(100);
    Holder second = grant(2, TTL);
    Holder later = grant(3, 2 * TTL);
    time.passMillis(2_900);
    assertThat(leasesIn(last())).containsExactly(1L, 2L);
    answer(last(), 2L);
    assertThat(first.heard).hasSize(1).first().asString().startsWith("renewed");
    assertThat(second.heard).containsExactly("ENDED at 2900");
    assertThat(later.heard).isEmpty();
  }

  @Test
  void aRenewalThatIsSentAgainLeavesOutTheLeasesThatAreLostByNow() {
    Holder first = grant(1, TTL);
    time.passMillis(200);
    Holder second = grant(2, TTL);
    time.passMillis(8_750);
    assertThat(first.heard).containsExactly("NOT_RENEWED at 8910");
    assertThat(second.heard).isEmpty();
    assertThat(sent).hasSize(1);
    assertThat(leasesIn(last())).containsExactly(2L);
  }

  @Test
  void aThousandLeasesAndMoreTakeSeveralMessages() {
    for (long lease = 1; lease <= 2_500; lease++) {
      grant(lease, TTL);
    }
    time.passMillis(3_000);
    assertThat(sent).extracting(call -> leasesIn(call).size()).containsExactly(1_024, 1_024, 452);
  }

  @Test
  void aLeaseOfTwoMillisecondsIsRenewedInTime() {
    roundTripNanos = 200_000;
    Holder holder = grant(1, 2);
    time.passMillis(100);
    assertThat(holder.heard).hasSizeGreaterThan(100).allMatch(event -> event.startsWith("renewed"));
  }

  @Test
  void aShortLeaseIsRenewedAndLostInTimeBesideAnOlderLongOne() {
    grant(1, 600_000);
    Holder brief = grant(2, 300);
    time.passMillis(10_000);
    assertThat(sent).hasSize(1);
    assertThat(brief.heard).containsExactly("NOT_RENEWED at 297");
  }

  @Test
  void aNewLeaseDoesNotHideASleepFromTheOlderOnes() {
    Holder older = grant(1, 10_000);
    time.passMillis(4_500);
    sleptMillis = 800;
    grant(2, 600_000);
    time.passMillis(10_000);
    assertThat(older.heard).containsExactly("NOT_RENEWED at 9100");
  }

  @Test
  void aShortSleepBringsTheRenewalForwardByItsLength() {
    grant(1, TTL);
    time.passMillis(500);
    sleptMillis = 800;
    time.passMillis(1_699);
    assertThat(sent).isEmpty();
    time.passMillis(1);
    assertThat(sent).hasSize(1);
  }

  @Test
  void aRenewalOfAShortLeaseThatTimedOutIsSentAgainAfterATwentiethOfItsTime() {
    grant(1, 300);
    time.passMillis(100);
    last().timedOut("no answer", null);
    time.passMillis(14);
    assertThat(sent).hasSize(1);
    time.passMillis(1);
    assertThat(sent).hasSize(2);
  }

  @Test
  void aSharedRenewalIsTriedUntilTheLastOfItsLeasesEnds() {
    grant(1, TTL);
    time.passMillis(200);
    long latestEnd = time.nanoTime() + 8_910 * MILLIS;
    grant(2, TTL);
    time.passMillis(2_800);
    assertThat(last().deadlineNanos()).isEqualTo(latestEnd);
  }

  @Test
  void aClientThatClosesDuringARenewalTellsTheHolder() {
    Holder holder = grant(1, TTL);
    time.passMillis(3_000);
    last().closed();
    assertThat(holder.heard).containsExactly("CLIENT_CLOSED at 3000");
  }

  @Test
  void aLeaseThatWasGivenBackIsNeitherRenewedNorLost() {
    Holder holder = new Holder();
    LeaseKeeper.Kept kept = keeper.keep(1, 0, new LeaseWindow(now(), TTL * MILLIS), holder);
    time.passMillis(3_000);
    kept.forget();
    answer(last());
    time.passMillis(60_000);
    assertThat(sent).hasSize(1);
    assertThat(holder.heard).isEmpty();
  }
}
