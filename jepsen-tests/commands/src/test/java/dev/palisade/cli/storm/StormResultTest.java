package dev.palisade.cli.storm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.rig.MeasuredSystem;
import dev.palisade.cli.storm.StormResult.Harm;
import dev.palisade.cli.storm.StormResult.Nodes;
import dev.palisade.cli.storm.StormResult.Rates;
import dev.palisade.cli.storm.StormResult.Verdict;
import dev.palisade.sim.storm.ClientKind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StormResultTest {
  private static final long SECOND = 1_000_000_000;

  private static final Harm NO_HARM = new Harm(0, 0, 1);
  private static final Nodes CALM = new Nodes(List.of(250L, 300L, 330L), 0, 0);

  private static Rates rates(double before, double during, double after) {
    return new Rates(1_000, 700, 3_000, before, during, after, 1_200, List.of());
  }

  private static StormResult result(Trigger trigger, Rates rates, Harm harm, Nodes nodes) {
    return result(
        trigger, Effect.ofLoad(rates.made(), rates.capacity()), rates, harm, Optional.of(nodes));
  }

  private static StormResult result(
      Trigger trigger, Effect effect, Rates rates, Harm harm, Optional<Nodes> nodes) {
    return new StormResult(
        MeasuredSystem.palisade, trigger, effect, ClientKind.OURS, rates, 5, 10, 20, harm, nodes);
  }

  private static StormResult overload(Rates rates) {
    return result(Trigger.load, rates, NO_HARM, CALM);
  }

  private static String reason(Trigger trigger, Harm harm, Nodes nodes) {
    return result(trigger, rates(700, 800, 700), harm, nodes).judge().reason();
  }

  @Test
  void aClusterThatAnswersAsMuchAsBeforePasses() {
    assertThat(overload(rates(700, 800, 630)).judge().verdict()).isEqualTo(Verdict.PASSED);
  }

  @Test
  void aClusterThatStaysSlowAfterTheTriggerFails() {
    StormResult slow = overload(rates(700, 800, 629));
    assertThat(slow.judge().verdict()).isEqualTo(Verdict.FAILED);
    assertThat(slow.judge().reason()).contains("629 calls per second").contains("700 were");
    assertThat(StormCommand.text(List.of(slow))).contains("failed", "load: 10 s after");
  }

  @Test
  void anOverloadedClusterMustKeepWorkingAndRenewing() {
    assertThat(overload(rates(700, 799, 700)).judge().reason()).contains("799", "of 1000 possible");
    assertThat(reason(Trigger.load, new Harm(0, 0, 0.998), CALM)).contains("of the renewals");
    assertThat(reason(Trigger.leader, new Harm(0, 0, 0.9), CALM)).isEmpty();
  }

  @Test
  void anExtraElectionALostLeaseAndAStandingQueueFail() {
    assertThat(reason(Trigger.leader, new Harm(1, 0, 1), CALM)).startsWith("1 elections");
    assertThat(reason(Trigger.node, new Harm(0, 2, 1), CALM)).startsWith("2 leases ended");
    assertThat(reason(Trigger.ranges, NO_HARM, new Nodes(CALM.residentMib(), 7, 0)))
        .contains("7 operations");
  }

  @Test
  void aFloodMustNotLetMemoryGrowOrDelayHeartbeats() {
    assertThat(reason(Trigger.flood, NO_HARM, CALM)).isEmpty();
    assertThat(reason(Trigger.flood, NO_HARM, new Nodes(List.of(250L, 300L, 331L), 0, 0)))
        .contains("from 300 to 331 MiB");
    assertThat(reason(Trigger.flood, NO_HARM, new Nodes(CALM.residentMib(), 0, 1)))
        .contains("no leader");
  }

  @Test
  void aMachineThatIsTooBusyBeforeTheTriggerProvesNothing() {
    StormResult busy = overload(rates(600, 800, 600));
    StormResult bad = overload(rates(700, 800, 100));
    assertThat(busy.judge().verdict()).isEqualTo(Verdict.UNDECIDED);
    assertThat(StormCommand.exitCode(List.of(busy))).isEqualTo(ExitCode.UNDECIDED);
    assertThat(StormCommand.exitCode(List.of(busy, bad))).isEqualTo(ExitCode.VIOLATION);
  }

  @Test
  void clientsThatStayWithinTheCapacityProveNothing() {
    for (double made : List.of(700.0, 1_000.0)) {
      StormResult mild = overload(new Rates(1_000, 700, made, 700, made, 700, 0, List.of()));

      assertThat(StormCommand.exitCode(List.of(mild))).isEqualTo(ExitCode.UNDECIDED);
      assertThat(mild.judge().reason()).contains("did not disturb", "a capacity of 1000");
    }
    assertThat(StormCommand.text(List.of(overload(rates(700, 800, 700)))))
        .contains("load: clients made 3000 calls per second");
  }

  @Test
  void aTriggerWithoutEffectCannotPassButHidesNoHarm() {
    Rates good = rates(700, 700, 700);
    for (Effect none : List.of(Effect.ofKill(2, 2), Effect.ofCount(0, "puts"))) {
      StormResult unharmed = result(Trigger.leader, none, good, NO_HARM, Optional.of(CALM));
      StormResult harmed = result(Trigger.leader, none, good, new Harm(0, 1, 1), Optional.of(CALM));

      assertThat(unharmed.judge().verdict()).isEqualTo(Verdict.UNDECIDED);
      assertThat(harmed.judge().verdict()).isEqualTo(Verdict.FAILED);
    }
  }

  @Test
  void queuesThatCouldNotBeReadDoNotCountAsEmpty() {
    StormResult blind =
        result(
            Trigger.leader, Effect.ofKill(2, 3), rates(700, 700, 700), NO_HARM, Optional.empty());

    assertThat(blind.judge().verdict()).isEqualTo(Verdict.UNDECIDED);
  }

  @Test
  void aClusterThatAnswersNextToNothingProvesNothing() {
    StormResult starved = overload(new Rates(0, 1, 1, 1, 1, 1, 0, List.of()));
    assertThat(starved.judge().verdict()).isEqualTo(Verdict.UNDECIDED);
  }

  @Test
  void onlyAnswersWithinHalfASecondCountAndTheyCountForTheTimeOfTheirCall() {
    AtomicLong now = new AtomicLong();
    Goodput goodput = new Goodput(now::get, 4 * SECOND);
    for (int i = 0; i < 40; i++) {
      now.set(i * SECOND / 10);
      long began = goodput.began(1);
      now.addAndGet(i < 20 ? SECOND : SECOND / 2); // In the first two seconds, they are late.
      goodput.answered(began);
    }
    assertThat(goodput.madePerSecond(0, 2 * SECOND)).isEqualTo(10);
    assertThat(goodput.perSecond(0, 2 * SECOND)).isZero();
    assertThat(goodput.perSecond(2 * SECOND, 4 * SECOND)).isEqualTo(10);
    assertThat(goodput.p99Millis(0, 4 * SECOND)).isBetween(500.0, 505.0);
    assertThat(goodput.nanosUntil(9, SECOND, 4 * SECOND)).isEqualTo(SECOND * 9 / 10);
    assertThat(goodput.seconds(4 * SECOND))
        .extracting(Goodput.Second::answered)
        .containsExactly(0L, 0L, 10L, 10L);
    assertThat(goodput.nanosUntil(11, 0, 4 * SECOND)).isNegative();
  }
}
