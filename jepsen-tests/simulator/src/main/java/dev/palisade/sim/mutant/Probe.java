package dev.palisade.sim.mutant;

import dev.palisade.sim.RunReport;
import dev.palisade.sim.Scenario;
import dev.palisade.sim.Shrinker;
import dev.palisade.sim.Simulation;
import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.world.Pins;
import java.util.function.Function;

/**
 * Runs seeds with the classes of its own class loader, which may be those of a mutant. Questions
 * and answers are strings, because all class loaders share that class: {@code oracle 17 membership
 * pace-millis=0}. Thread-safe.
 */
public final class Probe implements Function<String, String> {
  /** Followed by a seed; the answer is the oracle that the run violated, or empty. */
  public static final String ORACLE = "oracle ";

  /** Followed by a seed; the answer is the trace of the run. */
  public static final String TRACE = "trace ";

  /**
   * Followed by a failing seed; the answer is the smallest set of faults with which it still fails.
   */
  public static final String SHRINK = "shrink ";

  /** Created by reflection in the class loader of a mutant. */
  public Probe() {}

  @Override
  public String apply(String question) {
    String[] words = question.split(" ", -1);
    Scenario scenario =
        Scenario.of(Long.parseLong(words[1]), Profile.named(words[2]), Pins.parse(words[3]));
    if (question.startsWith(ORACLE)) {
      RunReport.Failure failure = Simulation.run(scenario, null).violation();
      return failure == null ? "" : failure.oracle();
    }
    if (question.startsWith(TRACE)) {
      StringBuilder trace = new StringBuilder();
      Simulation.run(scenario, line -> trace.append(line).append('\n'));
      return trace.toString();
    }
    if (question.startsWith(SHRINK)) {
      return Shrinker.shrink(scenario, plan -> {}).describe();
    }
    throw new IllegalArgumentException("unknown question: " + question);
  }
}
