package dev.palisade.cli.compare;

import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Operation;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/**
 * The content of a report.
 *
 * @param rounds how often each system was measured
 * @param participants in the order of the tables
 */
record Comparison(
    Machine machine,
    DriverPlan plan,
    int rounds,
    List<Participant> participants,
    Results results,
    SyncProbe syncs) {
  /** Copies the list. */
  Comparison {
    participants = List.copyOf(participants);
  }

  /** Systems that are compared: all but the echo. */
  List<Participant> systems() {
    return participants.stream().filter(each -> !each.title().equals(EchoContender.NAME)).toList();
  }

  /** What was measured of the {@link #systems}. */
  List<Results.Row> rowsOfSystems() {
    return results.rows().stream().filter(row -> !row.system().equals(EchoContender.NAME)).toList();
  }

  /** What an answer guarantees in a row. */
  String guarantee(Results.Row row) {
    return of(row).guarantee(row.operation());
  }

  /** The participant that a row is about. */
  private Participant of(Results.Row row) {
    return participants.stream()
        .filter(each -> each.title().equals(row.system()))
        .findFirst()
        .orElseThrow();
  }

  /** Participants that have a problem to report. */
  List<Participant> withProblems() {
    return participants.stream().filter(each -> each.problem().isPresent()).toList();
  }

  /** Whether nothing of a participant was measured. */
  boolean hasNothingOf(Participant participant) {
    return results.rows().stream().noneMatch(row -> row.system().equals(participant.title()));
  }

  /** What a row's operation is called. */
  static String operation(Results.Row row) {
    return row.system().equals(EchoContender.NAME) ? "echo" : row.operation().name();
  }

  /** Palisade's throughput divided by that of a row; the echo has none. */
  OptionalDouble exactRatio(Results.Row row) {
    return row.system().equals(EchoContender.NAME) ? OptionalDouble.empty() : results.ratio(row);
  }

  /** The ratio of a row, as in {@code 1.25}; a dash if it has none. */
  String ratio(Results.Row row) {
    OptionalDouble ratio = exactRatio(row);
    return ratio.isPresent() ? String.format(Locale.ROOT, "%.2f", ratio.getAsDouble()) : "-";
  }

  /** The ratio to a system at one level; a dash when there is none. */
  String ratio(Participant system, Operation operation, int inFlight) {
    return results.rows(system.title(), operation).stream()
        .filter(row -> row.inFlight() == inFlight)
        .map(this::ratio)
        .findFirst()
        .orElse("-");
  }
}
