package dev.palisade.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/** Top-level commands that the same people need. {@code palisade help} lists them together. */
record CommandGroup(String heading, List<String> commands) {
  static final List<CommandGroup> ALL =
      List.of(
          new CommandGroup("Keys", List.of("put", "get", "del", "range", "watch", "txn")),
          new CommandGroup("Locks and fences", List.of("lock", "elect", "lease", "fence")),
          new CommandGroup(
              "Run a cluster",
              List.of("cluster", "server", "etcd", "member", "certs", "auth", "quota", "compact")),
          new CommandGroup(
              "Monitor a cluster",
              List.of("status", "health", "top", "console", "explain", "audit", "debug")),
          new CommandGroup(
              "Back up and repair",
              List.of("snapshot", "rewind", "export", "import", "recover", "inspect", "convert")),
          new CommandGroup("Test and measure", List.of("demo", "bench", "sim", "chaos", "check")),
          new CommandGroup("Get help", List.of("help", "completion")));

  /** Replaces the one list of commands in its help with the groups. */
  static void useInHelpOf(CommandLine root) {
    root.getHelpSectionMap().remove(SECTION_KEY_COMMAND_LIST_HEADING);
    root.getHelpSectionMap()
        .put(
            SECTION_KEY_COMMAND_LIST,
            help -> ALL.stream().map(group -> group.render(help)).collect(Collectors.joining()));
  }

  /** Leaves out the commands whose provider is not on the class path. */
  private String render(Help root) {
    Map<String, Help> all = root.subcommands();
    int longest = all.keySet().stream().mapToInt(String::length).max().orElse(0);
    Map<String, Help> own = new LinkedHashMap<>();
    for (String name : commands) {
      Help command = all.get(name);
      if (command != null) {
        // picocli sizes the column of names by these keys; padded, all groups line up.
        own.put(name + " ".repeat(longest - name.length()), command);
      }
    }
    return own.isEmpty() ? "" : root.createHeading("%n%s:%n", heading) + root.commandList(own);
  }
}
