package dev.palisade.compatibility.programs;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.GlobalOptions;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Describes commands, flags and positional parameters, from the model that parses them. */
final class CommandFacts {
  private final List<String> lines = new ArrayList<>();

  private CommandFacts() {}

  /** The {@code palisade} command on the class path. */
  static CommandLine palisade() throws ReflectiveOperationException {
    Method wire = Palisade.class.getDeclaredMethod("commandLine", GlobalOptions.class);
    wire.setAccessible(true);
    return (CommandLine) wire.invoke(null, new GlobalOptions(CommandEnvironment.ofThisProcess()));
  }

  static Facts of(CommandLine root) {
    CommandFacts facts = new CommandFacts();
    facts.addCommand(root.getCommandName(), root.getCommandSpec());
    return Facts.of(facts.lines);
  }

  private void addCommand(String command, CommandSpec spec) {
    lines.add(command);
    for (OptionSpec option : spec.options()) {
      for (String name : option.names()) {
        addFlag(command + " " + name, option);
      }
      if (option.required() && option.group() == null) {
        require(command, option);
      }
    }
    for (PositionalParamSpec parameter : spec.positionalParameters()) {
      String name = command + " " + nameOf(parameter);
      lines.add(name + ": takes up to " + most(parameter.arity()));
      addValues(name, parameter);
      if (parameter.required() && parameter.group() == null) {
        require(command, parameter);
      }
    }
    spec.argGroups().forEach(group -> addGroup(command, group));
    spec.subcommands()
        .forEach((name, each) -> addCommand(command + " " + name, each.getCommandSpec()));
  }

  private void addFlag(String flag, OptionSpec option) {
    lines.add(flag + ": takes " + option.arity());
    if (option.isMultiValue()) {
      lines.add(flag + ": may be repeated");
    }
    if (!option.splitRegex().isEmpty()) {
      lines.add(flag + ": is split at '" + option.splitRegex() + "'");
    }
    addValues(flag, option);
  }

  private void addValues(String name, ArgSpec argument) {
    Iterable<String> values = argument.completionCandidates();
    if (values != null) {
      values.forEach(value -> lines.add(name + ": accepts " + value.toLowerCase(Locale.ROOT)));
    }
  }

  private void addGroup(String command, ArgGroupSpec group) {
    if (group.multiplicity().min() == 0) {
      return;
    }
    if (group.exclusive()) {
      // Not which ones: a further choice is an addition, and a lost one is a lost flag.
      lines.add(Facts.requirement(command, "one of several arguments"));
      return;
    }
    group.args().stream().filter(ArgSpec::required).forEach(each -> require(command, each));
    group.subgroups().forEach(each -> addGroup(command, each));
  }

  /** An option that gets a longer name keeps its first one. */
  private void require(String command, ArgSpec argument) {
    String name =
        argument instanceof OptionSpec option
            ? option.names()[0]
            : argument.arity().min() + " of " + nameOf((PositionalParamSpec) argument);
    lines.add(Facts.requirement(command, name));
  }

  /** The label of a parameter is only help text; what counts is its position. */
  private static String nameOf(PositionalParamSpec parameter) {
    return "<parameter " + (parameter.index().min() + 1) + ">";
  }

  private static String most(CommandLine.Range arity) {
    return arity.max() == Integer.MAX_VALUE ? "any number" : String.valueOf(arity.max());
  }
}
