package dev.palisade.cli.storm;

import dev.palisade.cli.output.Json;
import dev.palisade.sim.storm.ClientKind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What one drill measured.
 *
 * @param unloadedP99Millis of single puts before the drill
 * @param p99Millis of the puts that were answered in time during the trigger
 * @param nodes empty if the system has no such figures, or its nodes did not answer
 */
record StormResult(
    Trigger trigger,
    ClientKind clients,
    Rates rates,
    double unloadedP99Millis,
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

  private static final double RENEWED = 0.999;

  /** Memory is flat if it grows by at most this factor in the second half of a flood. */
  private static final double FLAT = 1.1;

  /** A recovered cluster answers at least this part of what it answered before. */
  static final double RECOVERED = 0.9;

  /** A cluster that answers fewer puts per second has no load that could overwhelm it. */
  private static final double LEAST_CAPACITY = 100;

  private static final Judgement PASSED = new Judgement(Verdict.PASSED, "");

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
    return switch (trigger) {
      case load -> judgeOverload();
      case flood -> judgeFlood();
      case leader, node, disk, ranges, sessions, restart -> PASSED;
    };
  }

  private Judgement judgeOverload() {
    if (harm.renewed() < RENEWED) {
      return Judgement.failed(
          "only %.2f %% of the renewals were answered in time", 100 * harm.renewed());
    }
    if (clients == ClientKind.OURS && rates.during() < DURING_OVERLOAD * rates.capacity()) {
      return Judgement.failed(
          "during the trigger, %.0f calls per second were answered in time, of %.0f possible",
          rates.during(), rates.capacity());
    }
    return PASSED;
  }

  private Judgement judgeFlood() {
    if (nodes.isEmpty()) {
      return new Judgement(Verdict.UNDECIDED, "the metrics of the nodes could not be read");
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

  String recovery() {
    return rates.recoveryMillis() < 0
        ? "never"
        : String.format(Locale.ROOT, "%.1f s", rates.recoveryMillis() / 1_000.0);
  }

  Json json() {
    Judgement judgement = judge();
    return Json.object()
        .put("trigger", trigger.name())
        .put("clients", clients.toString())
        .put("capacity", Math.round(rates.capacity()))
        .put("offered", Math.round(rates.offered()))
        .put("made", Math.round(rates.made()))
        .put("before", Math.round(rates.before()))
        .put("during", Math.round(rates.during()))
        .put("after", Math.round(rates.after()))
        .put("recovery_ms", rates.recoveryMillis())
        .put("unloaded_p99_ms", unloadedP99Millis)
        .put("p99_ms", p99Millis)
        .put("answered_by_second", rates.seconds().stream().map(Goodput.Second::answered).toList())
        .put("p99_ms_by_second", rates.seconds().stream().map(Goodput.Second::p99Millis).toList())
        .put("renewed", harm.renewed())
        .put("extra_elections", harm.extraElections())
        .put("leases_lost", harm.leasesLost())
        .put("resident_mib", nodes.map(Nodes::residentMib).orElse(null))
        .put("waiting", nodes.map(Nodes::waiting).orElse(null))
        .put("missed_heartbeats", nodes.map(Nodes::missedHeartbeats).orElse(null))
        .put("verdict", judgement.verdict().name().toLowerCase(Locale.ROOT))
        .put("reason", judgement.reason());
  }
}
