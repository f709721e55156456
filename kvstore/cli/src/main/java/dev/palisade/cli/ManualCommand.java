package dev.palisade.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Parameters;

/**
 * Writes manual pages, one for each command, from the same descriptions that {@code --help} shows.
 */
@Command(
    name = "manual",
    hidden = true,
    description = "Write manual pages for man(1) into a folder.")
final class ManualCommand implements Callable<Integer> {
  private static final int COLUMNS = 76;

  private final GlobalOptions options;

  @Parameters(paramLabel = "FOLDER", description = "Receives palisade.1, palisade-put.1 and so on.")
  private String folder = "";

  ManualCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    Path into = Files.createDirectories(options.environment().path(folder));
    CommandLine root = Palisade.commandLine(options).setUsageHelpWidth(COLUMNS);
    Files.writeString(into.resolve("palisade.1"), page("palisade", root, false));
    for (CommandLine command : root.getSubcommands().values()) {
      if (!command.getCommandSpec().usageMessage().hidden()) {
        String name = "palisade-" + command.getCommandName();
        Files.writeString(into.resolve(name + ".1"), page(name, command, true));
      }
    }
    return ExitCode.OK;
  }

  private static String page(String name, CommandLine command, boolean withSubcommands) {
    String[] description = command.getCommandSpec().usageMessage().description();
    StringBuilder page = new StringBuilder();
    page.append(".TH ").append(name.toUpperCase(Locale.ROOT)).append(" 1 \"\" \"Palisade ");
    page.append(Version.text()).append("\" \"Palisade\"\n.SH NAME\n");
    page.append(escaped(name + " - " + (description.length == 0 ? "" : description[0])));
    page.append('\n');
    describe(page, "SH", "", command);
    if (withSubcommands) {
      command
          .getSubcommands()
          .values()
          .forEach(each -> describe(page, "SS", each.getCommandSpec().qualifiedName(), each));
    }
    if (!name.equals("palisade")) {
      page.append(".SH SEE ALSO\n.BR palisade (1)\n");
    }
    return page.toString();
  }

  private static void describe(StringBuilder page, String heading, String title, CommandLine of) {
    Help help = new Help(of.getCommandSpec(), Help.defaultColorScheme(Ansi.OFF));
    IHelpSectionRenderer commands =
        of.getHelpSectionMap().getOrDefault(SECTION_KEY_COMMAND_LIST, Help::commandList);
    if (!title.isEmpty()) {
      page.append('.').append(heading).append(" \"").append(title).append("\"\n");
    }
    section(page, title.isEmpty() ? "SYNOPSIS" : "", help.synopsis(0));
    section(page, title.isEmpty() ? "DESCRIPTION" : "", help.description());
    section(page, title.isEmpty() ? "ARGUMENTS" : "", help.parameterList());
    section(page, title.isEmpty() ? "OPTIONS" : "", help.optionList());
    section(page, title.isEmpty() ? "COMMANDS" : "", commands.render(help));
    section(page, title.isEmpty() ? "NOTES" : "", help.footer());
  }

  /** A part that picocli has already formatted; it is shown unchanged. */
  private static void section(StringBuilder page, String title, String text) {
    if (text.isBlank()) {
      return;
    }
    page.append(title.isEmpty() ? ".PP\n" : ".SH " + title + "\n").append(".nf\n");
    text.stripTrailing()
        .lines()
        .map(ManualCommand::escaped)
        .forEach(line -> page.append(line).append('\n'));
    page.append(".fi\n");
  }

  private static String escaped(String line) {
    String text = line.replace("\\", "\\e").replace("-", "\\-");
    return text.startsWith(".") || text.startsWith("'") ? "\\&" + text : text;
  }
}
