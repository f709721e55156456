package dev.palisade.cli.audit;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import dev.palisade.cli.output.Json;
import dev.palisade.kv.audit.AuditReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The audit log of a node. */
@Command(
    name = "audit",
    description = {
      "Read and check the audit log of a node: the folder 'audit' in its data folder.",
      "",
      "The node may be running."
    })
public final class AuditCommand extends ParentCommand {
  private final GlobalOptions options;

  /** With the options of all commands. */
  public AuditCommand(GlobalOptions options) {
    this.options = options;
  }

  @Command(
      name = "verify",
      description = {
        "Check that no record was changed, removed or inserted.",
        "",
        "Keep the last hash elsewhere: only a comparison with it shows that the end is complete."
      })
  void verify(@Parameters(paramLabel = "FOLDER", description = "The audit log.") String folder)
      throws IOException {
    AuditReader.Verdict verdict = AuditReader.read(options.environment().path(folder), _ -> {});
    options.show(
        () ->
            Json.object()
                .put("records", verdict.records())
                .put("lost", verdict.lost())
                .put("last_hash", verdict.lastHash()),
        () ->
            "%,d records are intact, %,d were lost before they were written\nlast hash %s\n"
                .formatted(verdict.records(), verdict.lost(), verdict.lastHash()));
  }

  @Command(
      name = "show",
      description = "Print the records, one JSON object a line, and check them.")
  void show(
      @Parameters(paramLabel = "FOLDER", description = "The audit log.") String folder,
      @Option(
              names = "--who",
              paramLabel = "PRINCIPAL",
              description = "Only what this principal did.")
          @Nullable String who)
      throws IOException {
    String wanted = who == null ? "" : "\"who\":\"" + who + "\"";
    AuditReader.read(
        options.environment().path(folder),
        line -> {
          if (line.contains(wanted)) {
            options.environment().out().println(Json.printable(line));
          }
        });
  }
}
