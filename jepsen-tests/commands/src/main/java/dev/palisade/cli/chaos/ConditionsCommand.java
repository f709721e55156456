package dev.palisade.cli.chaos;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Version;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.fault.Condition;
import dev.palisade.harness.fault.Conditions;
import dev.palisade.harness.internal.etcd.EtcdTarget;
import dev.palisade.harness.internal.etcd.PalisadeEtcdTarget;
import dev.palisade.harness.internal.palisade.PalisadeSystem;
import dev.palisade.harness.internal.report.ChaosReport;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.net.Commands;
import dev.palisade.harness.net.NetException;
import dev.palisade.harness.run.ChaosRun;
import dev.palisade.harness.run.ConditionRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares how Palisade and etcd serve while a bad condition lasts. */
@Command(
    name = "conditions",
    description = {
      "Hold slow disks, long round trips and other lasting conditions, first on Palisade and then on the etcd of this machine, and compare how they serve.",
      "",
      "Each store has three nodes with mutual TLS and default settings. The same client makes 30 calls a second through etcd's API. The conditions of disks need root. All conditions take about 13 minutes."
    },
    footer = {
      "",
      "Exits with 7 if Palisade stops, answers far fewer calls than etcd, or fails a check, and with 8 if a condition was skipped."
    })
final class ConditionsCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Option(
      names = "--condition",
      split = ",",
      paramLabel = "NAME,…",
      description = "Conditions from 'palisade chaos list', in this order (default: all of them).")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--seconds",
      paramLabel = "S",
      defaultValue = "20",
      description = "How long each condition is measured (default: ${DEFAULT-VALUE}).")
  private int seconds = 20;

  ConditionsCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ConditionRuns runs = runs();
    try (EtcdTarget etcd = new EtcdTarget()) {
      etcd.system()
          .unavailableReason()
          .ifPresent(
              why -> {
                throw new ClusterException(why);
              });
      etcd.enableTls();
      String etcdVersion =
          Commands.run(List.of("etcd", "--version"), "")
              .replaceFirst("(?s).*etcd Version: (\\S+).*", "$1");
      PalisadeSystem servers = ChaosCommand.servers(List.of(), Map.of());
      servers.enableTls();
      ConditionsPrinter results =
          new ConditionsPrinter(
              runs.conditions().stream().map(Condition::name).toList(),
              run(runs, "palisade", new PalisadeEtcdTarget(servers), Version.text()),
              run(runs, "etcd", etcd, etcdVersion));
      options.show(results::json, results::text);
      return results.exitCode();
    } catch (ClusterException | NetException e) {
      throw new CommandFailed(ExitCode.ERROR, String.valueOf(e.getMessage()));
    }
  }

  private ConditionRuns runs() {
    if (seconds < 1) {
      throw new IllegalArgumentException("--seconds is " + seconds + "; expected at least 1");
    }
    return new ConditionRuns(
        names.isEmpty()
            ? Conditions.all()
            : names.stream().distinct().map(Conditions::named).toList(),
        Duration.ofSeconds(seconds),
        options.environment().path("store"),
        "palisade chaos conditions --seconds "
            + seconds
            + (names.isEmpty() ? "" : " --condition " + String.join(",", names)));
  }

  private ConditionsPrinter.Store run(
      ConditionRuns runs, String name, Target target, String version)
      throws IOException, InterruptedException {
    try (ChaosRun run = runs.prepare(target, version);
        RunProgress _ = options.wantsJson() ? null : RunProgress.of(options, run)) {
      JsonFields results = run.run();
      Path report = run.directory().path().resolve(ChaosReport.FILE);
      if (run.isInterrupted()) {
        throw new CommandFailed(ExitCode.UNDECIDED, "undecided: interrupted; see " + report);
      }
      return new ConditionsPrinter.Store(name, version, results, report);
    }
  }
}
