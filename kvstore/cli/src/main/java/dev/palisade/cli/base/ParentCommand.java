package dev.palisade.cli.base;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that only holds subcommands. Called without one, it names them in a usage error. */
public abstract class ParentCommand implements Runnable {
  @Spec protected CommandSpec spec = CommandSpec.create();

  @Override
  public final void run() {
    List<String> names = spec.subcommands().keySet().stream().sorted().toList();
    String last = names.getLast();
    String others = String.join(", ", names.subList(0, names.size() - 1));
    throw new ParameterException(
        spec.commandLine(), "name a subcommand: " + others + " or " + last);
  }
}
