package dev.palisade.harness.fault;

import dev.palisade.harness.fault.Fault.Exclusive;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Decides which faults run when; deterministic for a seed. Each fault is scheduled alone and
 * together with each other fault that it does not exclude; then the schedule starts over. The least
 * used faults come first, so that a short run covers every fault and a long one every pair. Most
 * pairs get a third fault that does not cost a node its copy of the data, which covers pairs
 * sooner.
 *
 * <p>Several rounds follow each other without waiting for the cluster to recover. Between two
 * recoveries there is at most one fault that needs {@link Exclusive#COPY}.
 */
final class Schedule {
  /** No fault takes a larger part of a run than this. */
  private static final int MOST_OF_RUN = 8;

  private static final int MOST_QUIET_MILLIS = 500;

  /** Time between the starts of two faults of a round. */
  private static final int MOST_APART_MILLIS = 700;

  private static final int LEAST_FAULTS_TO_RECOVERY = 8;
  private static final int MOST_FAULTS_TO_RECOVERY = 12;

  /** One in this many faults may last as long as its span allows; the others are shorter. */
  private static final int LONG_ONE_IN = 5;

  private static final double SHORT_TIMES_LEAST = 2;

  private final List<Fault> faults;
  private final RandomGenerator rng;
  private final int mostMillis;

  /** No fault must last longer than this, so that the run has time for every combination. */
  private final long leastMillis;

  private final List<List<Fault>> left = new ArrayList<>();

  /** How often each fault was chosen. Faults are compared by identity, here and below. */
  private final Map<Fault, Integer> had = new IdentityHashMap<>();

  private int untilRecovery;
  private boolean isCopyTaken;

  /**
   * Creates the schedule of a run.
   *
   * @param faults at least one
   * @param runMillis how long the run takes
   */
  Schedule(List<Fault> faults, long runMillis, RandomGenerator rng) {
    this.faults = List.copyOf(faults);
    this.rng = rng;
    this.mostMillis = Math.clamp(runMillis / MOST_OF_RUN, 1, Integer.MAX_VALUE);
    this.leastMillis = Math.max(1_000, runMillis / 2 / Math.max(1, combinations().size()));
    this.faults.forEach(fault -> had.put(fault, 0));
    recover();
  }

  /** Every fault alone, and every pair that may run together. */
  List<List<Fault>> combinations() {
    List<List<Fault>> all = new ArrayList<>();
    for (int i = 0; i < faults.size(); i++) {
      all.add(List.of(faults.get(i)));
      for (int j = i + 1; j < faults.size(); j++) {
        if (mayMeet(faults.get(i), faults.get(j))) {
          all.add(List.of(faults.get(i), faults.get(j)));
        }
      }
    }
    return all;
  }

  private static boolean mayMeet(Fault one, Fault other) {
    return Collections.disjoint(one.exclusives(), other.exclusives());
  }

  private static boolean takesCopy(List<Fault> some) {
    for (Fault fault : some) {
      if (fault.exclusives().contains(Exclusive.COPY)) {
        return true;
      }
    }
    return false;
  }

  Round next() {
    if (left.stream().noneMatch(this::isAllowed)) {
      List<List<Fault>> again = combinations();
      again.removeIf(each -> !isAllowed(each));
      Collections.shuffle(again, Random.from(rng));
      left.addAll(again);
    }
    List<Fault> order = new ArrayList<>(choose());
    Collections.shuffle(order, Random.from(rng));
    untilRecovery -= order.size();
    isCopyTaken |= takesCopy(order);
    Round.Then then = isRecoveryDue() ? Round.Then.RECOVERY : Round.Then.NEXT;
    if (then == Round.Then.RECOVERY) {
      recover();
    }
    return new Round(steps(order), then, rng.nextInt(MOST_QUIET_MILLIS));
  }

  private void recover() {
    isCopyTaken = false;
    untilRecovery = rng.nextInt(LEAST_FAULTS_TO_RECOVERY, MOST_FAULTS_TO_RECOVERY + 1);
  }

  private boolean isRecoveryDue() {
    boolean isNothingAllowed = faults.stream().noneMatch(fault -> isAllowed(List.of(fault)));
    return untilRecovery <= 0 || isNothingAllowed;
  }

  private boolean isAllowed(List<Fault> some) {
    return !isCopyTaken || !takesCopy(some);
  }

  private List<Fault> choose() {
    // Faults with a long recovery start right after a recovery; others run during it.
    Comparator<List<Fault>> order =
        Comparator.comparing((List<Fault> some) -> !takesCopy(some))
            .thenComparingDouble(this::meanHad);
    List<Fault> chosen = left.stream().filter(this::isAllowed).min(order).orElseThrow();
    left.removeIf(each -> each == chosen);
    chosen.forEach(fault -> had.merge(fault, 1, Integer::sum));
    if (chosen.size() < 2) {
      return chosen;
    }
    return third(chosen).map(fault -> with(chosen, fault)).orElse(chosen);
  }

  private double meanHad(List<Fault> some) {
    double sum = 0;
    for (Fault fault : some) {
      sum += had.getOrDefault(fault, 0);
    }
    return sum / some.size();
  }

  /** A fault that may join a pair, if possible one that has not yet met its members. */
  private Optional<Fault> third(List<Fault> pair) {
    List<Fault> shuffled = new ArrayList<>(faults);
    Collections.shuffle(shuffled, Random.from(rng));
    List<List<Fault>> open = pairsLeftWithOneOf(pair);
    return shuffled.stream()
        .filter(fault -> !pair.contains(fault) && !fault.exclusives().contains(Exclusive.COPY))
        .filter(fault -> pair.stream().allMatch(each -> mayMeet(each, fault)))
        .max(Comparator.comparingInt(fault -> newPairs(open, pair, fault)));
  }

  private List<List<Fault>> pairsLeftWithOneOf(List<Fault> pair) {
    return left.stream()
        .filter(each -> isIn(pair, each.getFirst()) || isIn(pair, each.getLast()))
        .toList();
  }

  private static int newPairs(List<List<Fault>> open, List<Fault> pair, Fault third) {
    return (int) open.stream().filter(each -> isPairOf(each, pair, third)).count();
  }

  private static boolean isPairOf(List<Fault> combination, List<Fault> pair, Fault third) {
    if (combination.size() < 2) {
      return false;
    }
    Fault one = combination.getFirst();
    Fault other = combination.getLast();
    return (one == third && isIn(pair, other)) || (other == third && isIn(pair, one));
  }

  private static boolean isIn(List<Fault> pair, Fault fault) {
    return fault == pair.getFirst() || fault == pair.getLast();
  }

  private List<Fault> with(List<Fault> pair, Fault third) {
    left.removeIf(each -> isPairOf(each, pair, third));
    return Stream.concat(pair.stream(), Stream.of(third)).toList();
  }

  /** Each fault starts while all earlier ones are still in effect. */
  private List<Round.Step> steps(List<Fault> order) {
    List<Round.Step> steps = new ArrayList<>();
    int after = 0;
    int firstEnd = Integer.MAX_VALUE;
    for (Fault fault : order) {
      int hold = hold(fault.span());
      steps.add(new Round.Step(fault, after, hold));
      firstEnd = Math.min(firstEnd, after + hold);
      after += rng.nextInt(Math.min((firstEnd - after) / 2, MOST_APART_MILLIS) + 1);
    }
    return steps;
  }

  /** Short durations are more frequent than long ones: logarithmic between least and most. */
  private int hold(Fault.Span span) {
    double least = Math.max(1, Math.min(Math.min(span.leastMillis(), leastMillis), mostMillis));
    double longest = Math.max(least, Math.min(span.mostMillis(), mostMillis));
    boolean isLong = rng.nextInt(LONG_ONE_IN) == 0;
    double most = isLong ? longest : Math.min(longest, SHORT_TIMES_LEAST * least);
    return (int) Math.round(least * Math.pow(most / least, rng.nextDouble()));
  }
}
