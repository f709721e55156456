package dev.palisade.cli.testing;

import dev.palisade.cli.base.CommandProvider;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.chaos.ChaosCommand;
import dev.palisade.cli.check.CheckCommand;
import dev.palisade.cli.compare.ColdStartCommand;
import dev.palisade.cli.compare.CompareCommand;
import dev.palisade.cli.compare.EverydayCommand;
import dev.palisade.cli.compare.LargeStoreCommand;
import dev.palisade.cli.failover.FailoverCommand;
import dev.palisade.cli.sim.SimCommand;
import dev.palisade.cli.steered.SteeredClusterCommand;
import dev.palisade.cli.sweep.SweepCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The commands that simulate, attack, judge and measure. */
public final class TestingCommands implements CommandProvider {
  @Override
  public Map<String, Function<GlobalOptions, Object>> commands() {
    Map<String, Function<GlobalOptions, Object>> all = new LinkedHashMap<>();
    // Method references would load these two commands, whose libraries palisade-test lacks.
    all.put("sim", options -> new SimCommand(options));
    all.put("chaos", options -> ChaosCommand.commandLine(options));
    all.put("check", CheckCommand::new);
    all.put("steered-cluster", SteeredClusterCommand::new);
    return all;
  }

  @Override
  public List<Object> benchmarks(GlobalOptions options) {
    return List.of(
        new SweepCommand(options),
        new FailoverCommand(options),
        new CompareCommand(options),
        new EverydayCommand(options),
        new ColdStartCommand(options),
        new LargeStoreCommand(options));
  }
}
