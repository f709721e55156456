package dev.palisade.cli.base;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The usage error of a command that was called without one of its subcommands. */
public final class Subcommands {
  private Subcommands() {}

  /** Names the subcommands, as the command line itself knows them. */
  public static ParameterException missing(CommandSpec spec) {
    List<String> names = spec.subcommands().keySet().stream().sorted().toList();
    String last = names.getLast();
    String others = String.join(", ", names.subList(0, names.size() - 1));
    return new ParameterException(
        spec.commandLine(), "name a subcommand: " + others + " or " + last);
  }
}
