package dev.palisade.cli.kv;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.CallStage;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The option that shows where the time of a call went. */
final class Explain {
  @Option(
      names = "--explain",
      description =
          "Also show when this call reached each stage, and on which node. Goes to standard error,"
              + " or into the JSON.")
  private boolean explain;

  private volatile List<CallStage> stages = List.of();

  /** Makes a call, and asks for its stages if the user does. Shows them if the call fails. */
  <T> T run(GlobalOptions options, Function<PalisadeClient, T> call) {
    try (PalisadeClient client =
        explain
            ? Connection.builder(options).onStages(reached -> stages = reached).build()
            : Connection.open(options)) {
      return call.apply(client);
    } catch (PalisadeException failure) {
      if (!stages.isEmpty()) {
        note(options);
      }
      throw failure;
    }
  }

  /** Adds the stages of the last call to its result. */
  Json addTo(Json json) {
    return explain ? json.put("stages", stages.stream().map(Explain::json).toList()) : json;
  }

  /** Shows the stages of the last call to people. */
  void note(GlobalOptions options) {
    if (explain) {
      text(stages).lines().forEach(options::note);
    }
  }

  static String text(List<CallStage> stages) {
    if (stages.isEmpty()) {
      return "the node has recorded no stage of this call";
    }
    Table table = new Table("AFTER MS", "TOOK MS", "STAGE", "NODE");
    long before = 0;
    for (CallStage stage : stages) {
      long nanos = stage.after().toNanos();
      table.row(millis(nanos), millis(nanos - before), stage.name(), stage.node());
      before = nanos;
    }
    return table.toString().stripTrailing();
  }

  private static Json json(CallStage stage) {
    return Json.object()
        .put("stage", stage.name())
        .put("node", stage.node())
        .put("after_nanos", stage.after().toNanos());
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.3f", nanos / 1e6);
  }
}
