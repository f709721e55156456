package dev.palisade.cli.compare;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.rig.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Steps that Palisade and etcd go through in turns, through etcd's API.
 *
 * @param name that of the command and of its files
 * @param picture draws the results as SVG
 */
record Scenario(String name, Steps steps, Function<Figures, String> picture) {
  /** Starts a cluster, and measures it once. */
  interface Steps {
    List<Figure> turn(EtcdApiContender system, TemporaryFolder folder, Consumer<String> progress)
        throws IOException, InterruptedException;
  }

  Scenario(String name, DriverPlan plan, Function<Figures, String> picture) {
    this(name, new DrivenSteps(name, plan), picture);
  }

  /** Measures all rounds, and reports them. */
  void run(GlobalOptions options, RoundOptions run) throws IOException, InterruptedException {
    run.prepare(options);
    Json machine = Json.object();
    Machine.here(Path.of(System.getProperty("java.io.tmpdir"))).facts().forEach(machine::put);
    Figures figures = new Figures();
    Turns<EtcdApiContender> turns = new Turns<>(options, run.rounds());
    EtcdApiContender.addBoth(turns);
    for (int round = 1; round <= run.rounds(); round++) {
      turns.round(
          round,
          (system, folder, progress) ->
              figures.add(system.title(), steps.turn(system, folder, progress)));
    }
    ResultTable<?> table = figures.table();
    ResultTable<Participant> systems =
        new ResultTable<>(turns.participants())
            .column("system", "system", Participant::title)
            .column("version", "version", Participant::version)
            .column("problem", each -> each.problem().orElse("none"))
            .field("problem", each -> each.problem().orElse(null));
    Json json =
        Json.object()
            .put("machine", machine)
            .put("systems", systems.json())
            .put("results", table.json());
    options
        .environment()
        .out()
        .print(run.wantsJson(options) ? json + "\n" : table.text() + "\n" + systems.text());
    options.environment().out().flush();
    run.write(
        options, name, table.markdown() + "\n" + systems.markdown(), json, picture.apply(figures));
    turns.participants().forEach(Participant::failIfPalisadeDid);
  }
}
