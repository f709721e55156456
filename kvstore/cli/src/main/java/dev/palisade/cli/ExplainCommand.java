package dev.palisade.cli;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.LogEvent;
import dev.palisade.cli.output.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Explains an event in a node's log. */
@Command(name = "explain", description = "Explain why a node logs an event, and what to do.")
final class ExplainCommand implements Runnable {
  private final GlobalOptions options;

  @Parameters(paramLabel = "EVENT", description = "Its id, as in the log, for example P1002.")
  private String id = "";

  ExplainCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    LogEvent event =
        LogEvent.all().stream()
            .filter(each -> each.id().equalsIgnoreCase(id))
            .findFirst()
            .orElseThrow(
                () ->
                    new CommandFailed(
                        ExitCode.NOT_FOUND,
                        "there is no event '" + id + "'; ids have the form P1002"));
    options.show(
        () ->
            Json.object()
                .put("event", event.id())
                .put("message", event.message())
                .put("cause", event.cause())
                .put("remedy", event.remedy()),
        () ->
            "%s: %s%n%nWhy: %s%nWhat to do: %s%n"
                .formatted(event.id(), event.message(), event.cause(), event.remedy()));
  }
}
