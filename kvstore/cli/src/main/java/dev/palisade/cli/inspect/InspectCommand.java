package dev.palisade.cli.inspect;

import dev.palisade.cli.backup.EtcdFile;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.RawText;
import dev.palisade.kv.backup.file.BackupReport;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.StateInspection;
import dev.palisade.kv.rocks.StateInspection.DatabaseReport;
import dev.palisade.kv.rocks.StoredFormat;
import dev.palisade.raft.log.LogInspection;
import dev.palisade.raft.log.LogInspection.Item;
import dev.palisade.raft.runtime.ReadOnlyDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Inspects the files of a node. */
@Command(
    name = "inspect",
    description = {
      "Inspect a node's log, state or snapshots without running the node.",
      "",
      "Changes nothing. Also reads damaged files: it reports where the damage is and continues"
          + " after it. Exits with 1 if it finds damage."
    })
public final class InspectCommand extends ParentCommand {
  private final GlobalOptions options;

  @Option(
      names = "--json",
      scope = picocli.CommandLine.ScopeType.INHERIT,
      description = "Short for -o json.")
  private boolean json;

  public InspectCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(
      name = "log",
      description = "Show the segments and the damage of a log; with --records, every record.")
  void log(
      @Parameters(paramLabel = "PATH", description = "A node's folder, or that of its log.")
          String name,
      @Option(names = "--records", description = "Also print a line for each record.")
          boolean records)
      throws IOException {
    Path given = options.environment().path(name);
    Path log = new DataFolder(given).log();
    Path folder = Files.isDirectory(log) ? log : given;
    requireFolder(folder);
    Consumer<Item> line =
        item ->
            options
                .environment()
                .out()
                .println(
                    wantsJson() ? LogPrinter.json(item) : RawText.printable(LogPrinter.line(item)));
    LogInspection.Report report =
        LogInspection.run(new ReadOnlyDisk(folder), records ? line : item -> {});
    if (report.segments().isEmpty()) {
      throw new CommandFailed(ExitCode.USAGE, "there is no log in " + folder);
    }
    show(LogPrinter.json(report), LogPrinter.text(report));
    failIf(report.isDamaged(), folder);
  }

  @Command(
      name = "state",
      description = "Show the contents of a node's state, and check every block and every row.")
  void state(
      @Parameters(
              paramLabel = "PATH",
              description = "A node's folder, or that of its state, or of a database or snapshot.")
          String name,
      @Option(names = "--quick", description = "Do not recompute the state's hash.") boolean quick)
      throws IOException {
    Path given = options.environment().path(name);
    requireFolder(given);
    StoredFormat.requireCurrent(given);
    DatabaseReport report = StateInspection.database(StateInspection.database(given), !quick);
    show(StatePrinter.json(report), StatePrinter.text(report));
    failIf(!report.problems().isEmpty(), report.folder());
  }

  @Command(name = "snapshot", description = "Show snapshots or a backup, and check every byte.")
  void snapshot(
      @Parameters(
              paramLabel = "PATH",
              description =
                  "A backup, a snapshot file of etcd, a snapshot's folder, or a node's folder.")
          String name)
      throws IOException {
    Path given = options.environment().path(name);
    if (!Files.exists(given)) {
      throw new CommandFailed(ExitCode.USAGE, "there is no file or folder " + given);
    }
    if (EtcdDatabase.recognizes(given)) {
      try (EtcdFile file = new EtcdFile(given, options)) {
        EtcdFile.Report report = file.verify(false);
        show(Json.object().put("snapshots", List.of(report.json())), report.text());
      }
      return;
    }
    List<BackupReport> reports = BackupReport.allAt(given);
    show(
        Json.object().put("snapshots", reports.stream().map(StatePrinter::json).toList()),
        String.join("", reports.stream().map(StatePrinter::text).toList()));
    failIf(reports.stream().anyMatch(report -> !report.snapshot().problems().isEmpty()), given);
  }

  private void show(Json result, String text) {
    if (wantsJson()) {
      options.environment().out().println(result);
    } else {
      options.environment().out().print(RawText.printableLines(text));
    }
    options.environment().out().flush();
  }

  private boolean wantsJson() {
    return json || options.wantsJson();
  }

  private static void requireFolder(Path folder) {
    if (!Files.isDirectory(folder)) {
      throw new CommandFailed(ExitCode.USAGE, "there is no folder " + folder);
    }
  }

  private static void failIf(boolean isDamaged, Path where) {
    if (isDamaged) {
      throw new CommandFailed(ExitCode.ERROR, where + " is damaged; see above");
    }
  }
}
