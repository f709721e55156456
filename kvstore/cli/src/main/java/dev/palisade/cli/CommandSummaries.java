package dev.palisade.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Objects;
import java.util.Properties;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What {@code palisade --help} says of each command. To load the commands themselves and describe
 * them to the parser would take most of its time.
 */
final class CommandSummaries {
  private CommandSummaries() {}

  /** Adds stand-ins for these commands, which can be listed but not run. */
  static void addTo(CommandLine root, Collection<String> names) {
    Properties summaries = new Properties();
    try (InputStream file = CommandSummaries.class.getResourceAsStream("summaries.properties")) {
      summaries.load(Objects.requireNonNull(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (String name : names) {
      if (summaries.getProperty(name) instanceof String summary) {
        CommandSpec standIn = CommandSpec.create();
        standIn.usageMessage().description(summary);
        root.addSubcommand(name, standIn);
      }
    }
  }
}
