package dev.palisade.sim;

import dev.palisade.sim.fault.Drill;
import dev.palisade.sim.fault.Fault;
import dev.palisade.sim.fault.Plan;
import dev.palisade.sim.world.Network.Weather;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Looks for the smallest set of faults with which a seed still fails in the same way, by delta
 * debugging (Zeller and Hildebrandt 2002) of the plan.
 *
 * <p>It cannot reduce a run of the profile {@code founding}, which has no plan. In the profile
 * {@code lasting} it reduces the faults but not the conditions, because the seed draws those.
 */
public final class Shrinker {
  /**
   * The result of shrinking.
   *
   * @param plan a plan from which no single fault, drill or network disturbance can be removed
   * @param report the report of its run
   * @param runs the number of runs that this took
   */
  public record Shrunk(Plan plan, RunReport report, int runs) {
    /** The faults, the drill and the violation, one per line. */
    public String describe() {
      StringBuilder text = new StringBuilder();
      plan.faults().forEach(fault -> text.append(fault).append('\n'));
      if (!plan.weather().equals(Weather.CALM)) {
        text.append(plan.weather()).append('\n');
      }
      if (plan.drill() != Drill.NONE) {
        text.append("drill ").append(plan.drill()).append('\n');
      }
      RunReport.Failure failure = report.violation();
      if (failure != null) {
        text.append(failure.oracle()).append(": ").append(failure.message()).append('\n');
      }
      return text.toString();
    }
  }

  private final Scenario scenario;
  private final String oracle;
  private final Consumer<Plan> progress;
  private Plan plan;
  private RunReport report;
  private int runs;

  private Shrinker(Scenario scenario, RunReport failed, Consumer<Plan> progress) {
    this.scenario = scenario;
    this.report = failed;
    this.progress = progress;
    this.plan = Plan.of(scenario.seed(), scenario.profile());
    RunReport.Failure failure = failed.violation();
    if (failure == null) {
      throw new IllegalArgumentException(
          "seed " + scenario.seed() + " does not fail, so there is nothing to shrink");
    }
    this.oracle = failure.oracle();
  }

  /**
   * Shrinks the plan of a seed that fails.
   *
   * @param progress gets every smaller plan
   * @throws IllegalArgumentException if the run of the seed does not fail
   */
  public static Shrunk shrink(Scenario scenario, Consumer<Plan> progress) {
    RunReport failed = Simulation.run(scenario, null);
    return new Shrinker(scenario, failed, progress).run();
  }

  private Shrunk run() {
    fails(plan.withoutDrill());
    fails(plan.inCalmWeather());
    int parts = 2;
    while (!plan.faults().isEmpty() && parts <= 2 * plan.faults().size()) {
      int size = Math.max(1, plan.faults().size() / parts);
      boolean smaller = false;
      for (int from = 0; from < plan.faults().size(); from += size) {
        smaller |= fails(plan.with(without(plan.faults(), from, from + size)));
      }
      if (size == 1 && !smaller) {
        break;
      }
      parts = smaller ? 2 : 2 * parts;
    }
    return new Shrunk(plan, report, runs);
  }

  private static List<Fault> without(List<Fault> faults, int from, int toExclusive) {
    List<Fault> rest = new ArrayList<>(faults.subList(0, from));
    rest.addAll(faults.subList(Math.min(faults.size(), toExclusive), faults.size()));
    return rest;
  }

  /** Whether the plan fails in the same way; if so, it becomes the current plan. */
  private boolean fails(Plan smaller) {
    if (smaller.equals(plan)) {
      return false;
    }
    runs++;
    RunReport tried = Simulation.run(scenario, smaller, null);
    RunReport.Failure failure = tried.violation();
    if (failure == null || !failure.oracle().equals(oracle)) {
      return false;
    }
    plan = smaller;
    report = tried;
    progress.accept(smaller);
    return true;
  }
}
