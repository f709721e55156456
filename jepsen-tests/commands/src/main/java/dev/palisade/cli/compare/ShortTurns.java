package dev.palisade.cli.compare;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Measurement;
import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps all systems running and warm, and gives them turns of one measurement each. So a slow spell
 * of the machine hits all of them. Not thread-safe.
 */
final class ShortTurns implements AutoCloseable {
  private final GlobalOptions options;
  private final DriverPlan plan;
  private final List<TemporaryFolder> folders = new ArrayList<>();
  private final Map<String, DriverRun> drivers = new LinkedHashMap<>();

  ShortTurns(GlobalOptions options, DriverPlan plan) {
    this.options = options;
    this.plan = plan;
  }

  /** Starts and warms one system after the other. What they measure meanwhile does not count. */
  void start(List<ComparedSystem> systems, int rounds) throws IOException, InterruptedException {
    long patience = DriverRun.patienceSeconds(plan) * systems.size() * (rounds + 1);
    for (ComparedSystem system : systems) {
      options.progress(system.title() + " warms up …");
      TemporaryFolder folder = TemporaryFolder.create();
      folders.add(folder);
      List<String> command = new ArrayList<>(system.start(folder));
      command.addAll(plan.words());
      DriverRun driver = new DriverRun(command, patience, folder.path());
      drivers.put(system.title(), driver);
      for (Operation operation : plan.operations()) {
        for (int i = 0; i < plan.levels(operation).size(); i++) {
          Measurement unused = driver.next();
        }
      }
    }
  }

  /** Each round, from 1 on, begins with another system. */
  void round(int round, Results results) throws IOException, InterruptedException {
    List<Map.Entry<String, DriverRun>> order = new ArrayList<>(drivers.entrySet());
    Collections.rotate(order, 1 - round);
    for (Operation operation : plan.operations()) {
      for (int inFlight : plan.levels(operation)) {
        options.progress("round %d: %s, %d in flight …".formatted(round, operation, inFlight));
        for (Map.Entry<String, DriverRun> each : order) {
          results.add(each.getKey(), List.of(each.getValue().measure(operation, inFlight)));
        }
      }
    }
  }

  @Override
  public void close() {
    drivers.values().forEach(DriverRun::close);
    folders.forEach(TemporaryFolder::close);
  }
}
