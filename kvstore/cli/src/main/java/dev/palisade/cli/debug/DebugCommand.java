package dev.palisade.cli.debug;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.ParentCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Commands that help to find the cause of a past failure, also on another machine. */
@Command(
    name = "debug",
    description = "Collect diagnostic data from all nodes, and draw a timeline of events.")
public final class DebugCommand extends ParentCommand {

  private DebugCommand() {}

  /** The command with its subcommands. */
  public static CommandLine commandLine(GlobalOptions options) {
    CommandLine command = new CommandLine(new DebugCommand());
    command.addSubcommand(new BundleCommand(options));
    command.addSubcommand(new TimelineCommand(options));
    return command;
  }
}
