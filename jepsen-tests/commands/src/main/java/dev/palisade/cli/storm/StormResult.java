package dev.palisade.cli.storm;

import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.rig.MeasuredSystem;
import dev.palisade.sim.storm.ClientKind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * What one drill measured.
 *
 * @param effect what the trigger really did
 * @param unloadedP99Millis of single puts before the drill
 * @param usualP99Millis of the puts that were answered in time before the trigger
 * @param p99Millis of the puts that were answered in time during the trigger
 * @param nodes empty if the system has no such figures, or its nodes did not answer
 */
record StormResult(
    MeasuredSystem system,
    Trigger trigger,
    Effect effect,
    ClientKind clients,
    Rates rates,
    double unloadedP99Millis,
    double usualP99Millis,
    double p99Millis,
    Harm harm,
    Optional<Nodes> nodes) {
  /**
   * Calls per second.
   *
   * @param offered what users make before and after the trigger
   * @param made what all clients really made during the trigger
   * @param before answered in time, like {@code during} and {@code after}
   * @param recoveryMillis from the end of the trigger until the cluster answered 90 % as many calls
   *     in time as before; negative if it did not
   * @param seconds from the beginning of the drill
   */
  record Rates(
      double capacity,
      double offered,
      double made,
      double before,
      double during,
      double after,
      long recoveryMillis,
      List<Goodput.Second> seconds) {}

  /**
   * What happened to leadership and leases.
   *
   * @param extraElections terms that began although the trigger did not need them
   * @param leasesLost leases that ended although their client renewed them
   * @param renewed the share of the renewals during the trigger that were answered in time
   */
  record Harm(long extraElections, long leasesLost, double renewed) {}

  /**
   * What the metrics of the nodes showed.
   *
   * @param residentMib of the largest node: before the trigger, halfway through it, and at its end
   * @param waiting the fewest operations that waited for admission, from 10 s after the trigger on
   * @param missedHeartbeats how often a node heard no leader for an election timeout during the
   *     trigger; 0 if the trigger restarts nodes
   */
  record Nodes(List<Long> residentMib, long waiting, long missedHeartbeats) {}

  /** Of its capacity, what a cluster answers while the Java client overloads it. */
  private static final double DURING_OVERLOAD = 0.8;

  /** The share of the renewals that the cluster must answer in time during the trigger load. */
  private static final double RENEWED = 0.999;

  /** Memory is flat if it grows by at most this factor in the second half of a flood. */
  private static final double FLAT = 1.1;

  /** A recovered cluster answers at least this part of what it answered before. */
  static final double RECOVERED = 0.9;

  /** A cluster that answers fewer puts per second has no load that could overwhelm it. */
  private static final double LEAST_CAPACITY = 100;

  private static final Judgement PASSED = new Judgement(Verdict.PASSED, "");
  private static final Judgement NO_METRICS =
      new Judgement(Verdict.UNDECIDED, "the metrics of the nodes could not be read");

  /** The judgement of a drill. */
  enum Verdict {
    PASSED,
    FAILED,
    /** The drill proved nothing. */
    UNDECIDED
  }

  /** A verdict with its reason, which is empty for {@link Verdict#PASSED}. */
  record Judgement(Verdict verdict, String reason) {
    private static Judgement failed(String reason, Object... values) {
      return new Judgement(Verdict.FAILED, reason.formatted(values));
    }
  }

  Judgement judge() {
    if (rates.capacity() < LEAST_CAPACITY) {
      return new Judgement(
          Verdict.UNDECIDED,
          "the cluster answers only %.0f puts per second, fewer than %.0f; run it again when this machine is less busy"
              .formatted(rates.capacity(), LEAST_CAPACITY));
    }
    if (rates.before() < RECOVERED * rates.offered()) {
      return new Judgement(
          Verdict.UNDECIDED,
          "before the trigger, only %.0f of %.0f calls per second were answered in time; run it again when this machine is less busy"
              .formatted(rates.before(), rates.offered()));
    }
    if (rates.after() < RECOVERED * rates.before()) {
      return Judgement.failed(
          "10 s after the trigger, %.0f calls per second were answered in time; before it, %.0f"
              + " were",
          rates.after(), rates.before());
    }
    if (harm.leasesLost() > 0) {
      return Judgement.failed(
          "%d leases ended although their clients renewed them", harm.leasesLost());
    }
    if (harm.extraElections() > 0) {
      return Judgement.failed("%d elections were not needed", harm.extraElections());
    }
    long waiting = nodes.map(Nodes::waiting).orElse(0L);
    if (waiting > 0) {
      return Judgement.failed(
          "10 s after the trigger, at least %d operations always waited", waiting);
    }
    Judgement ofTrigger =
        switch (trigger) {
          case load -> judgeOverload();
          case flood -> judgeFlood();
          case leader, node, disk, ranges, sessions, restart -> PASSED;
        };
    if (ofTrigger.verdict() != Verdict.PASSED) {
      return ofTrigger;
    }
    if (!effect.hasDisturbed()) {
      return new Judgement(
          Verdict.UNDECIDED,
          "the trigger did not disturb the cluster: "
              + effect.sentence()
              + "; raise --length, or run it again when this machine is less busy");
    }
    return system == MeasuredSystem.palisade && nodes.isEmpty() ? NO_METRICS : PASSED;
  }

  private Judgement judgeOverload() {
    if (harm.renewed() < RENEWED) {
      return Judgement.failed(
          "only %.2f %% of the renewals were answered in time", 100 * harm.renewed());
    }
    if (effect.hasDisturbed()
        && clients == ClientKind.OURS
        && rates.during() < DURING_OVERLOAD * rates.capacity()) {
      return Judgement.failed(
          "during the trigger, %.0f calls per second were answered in time, of %.0f possible",
          rates.during(), rates.capacity());
    }
    return PASSED;
  }

  private Judgement judgeFlood() {
    if (nodes.isEmpty()) {
      return NO_METRICS;
    }
    long halfway = nodes.get().residentMib().get(1);
    long atEnd = nodes.get().residentMib().getLast();
    if (atEnd > FLAT * halfway) {
      return Judgement.failed(
          "memory still grew in the second half, from %d to %d MiB", halfway, atEnd);
    }
    long missed = nodes.get().missedHeartbeats();
    return missed > 0 ? Judgement.failed("nodes heard no leader in time %d times", missed) : PASSED;
  }

  private String recovery() {
    return rates.recoveryMillis() < 0
        ? "never"
        : String.format(Locale.ROOT, "%.1f s", rates.recoveryMillis() / 1_000.0);
  }

  /** One row for each drill. */
  static ResultTable<StormResult> table(List<StormResult> results) {
    return new ResultTable<>(results)
        .column("trigger", "trigger", each -> each.trigger.name())
        .column("clients", "clients", each -> each.clients.toString())
        .column("capacity", "capacity", each -> Math.round(each.rates.capacity()))
        .field("offered", each -> Math.round(each.rates.offered()))
        .column("made", "made", each -> Math.round(each.rates.made()))
        .column("before", "before", each -> Math.round(each.rates.before()))
        .column("during", "during", each -> Math.round(each.rates.during()))
        .column("after", "after", each -> Math.round(each.rates.after()))
        .column("recovery", StormResult::recovery)
        .field("recovery_ms", each -> each.rates.recoveryMillis())
        .column(
            "p99 ms",
            each ->
                Math.round(each.unloadedP99Millis)
                    + " → "
                    + Math.round(each.usualP99Millis)
                    + " → "
                    + Math.round(each.p99Millis))
        .field("unloaded_p99_ms", StormResult::unloadedP99Millis)
        .field("before_p99_ms", StormResult::usualP99Millis)
        .field("p99_ms", StormResult::p99Millis)
        .field("answered_by_second", each -> each.bySecond(Goodput.Second::answered))
        .field("p99_ms_by_second", each -> each.bySecond(Goodput.Second::p99Millis))
        .figure("renewed", "%.1f %%", each -> 100 * each.harm.renewed())
        .field("renewed", each -> each.harm.renewed())
        .field("extra_elections", each -> each.harm.extraElections())
        .field("leases_lost", each -> each.harm.leasesLost())
        .field("resident_mib", each -> each.nodes.map(Nodes::residentMib).orElse(null))
        .field("waiting", each -> each.nodes.map(Nodes::waiting).orElse(null))
        .field("missed_heartbeats", each -> each.nodes.map(Nodes::missedHeartbeats).orElse(null))
        .column(
            "verdict", "verdict", each -> each.judge().verdict().name().toLowerCase(Locale.ROOT))
        .field("reason", each -> each.judge().reason())
        .field("shown", each -> each.effect.sentence());
  }

  private List<Number> bySecond(Function<Goodput.Second, Number> figure) {
    return rates.seconds().stream().map(figure).toList();
  }
}
