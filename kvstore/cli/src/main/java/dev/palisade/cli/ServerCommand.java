package dev.palisade.cli;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.kv.server.Bootstrap;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.ServerConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;

/** Runs one node in the foreground until it is stopped. */
@Command(
    name = "server",
    description = {
      "Run one node in the foreground. SIGTERM stops it gracefully.",
      "",
      "You can also give each setting in the environment (PALISADE_NODE_ID for --node-id) or in a"
          + " file with lines KEY=VALUE (node-id=1). A flag wins over the environment, and the"
          + " environment over the file."
    })
final class ServerCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private final GlobalOptions options;
  private final Map<String, String> flags = new TreeMap<>();

  @Option(names = "--config", paramLabel = "FILE", description = "File of settings.")
  private @Nullable String file;

  @Option(names = "--until-stdin-closes", hidden = true)
  private boolean untilStdinCloses;

  private ServerCommand(GlobalOptions options) {
    this.options = options;
  }

  /** The command, with a flag for every setting that a server has. */
  static CommandLine commandLine(GlobalOptions options) {
    ServerCommand command = new ServerCommand(options);
    CommandSpec spec = CommandSpec.forAnnotatedObject(command);
    for (ConfigKey key : ConfigKey.values()) {
      if (key == ConfigKey.TLS) {
        continue; // Every command has this option.
      }
      String standard =
          key.standard() == null || key.standard().isEmpty()
              ? ""
              : " (default: " + key.standard() + ")";
      spec.addOption(
          OptionSpec.builder("--" + key.key())
              .paramLabel("VALUE")
              .type(String.class)
              .description(capitalized(key.description()).replace("%", "%%") + standard + ".")
              .setter(
                  new CommandLine.Model.ISetter() {
                    @Override
                    @SuppressWarnings("unchecked")
                    public <T> T set(T value) {
                      if (value == null) {
                        command.flags.remove(key.key()); // Picocli resets options first.
                        return value;
                      }
                      return (T) command.flags.put(key.key(), value.toString());
                    }
                  })
              .build());
    }
    CommandLine line = new CommandLine(spec);
    line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, ServerCommand::byGroup);
    return line;
  }

  private static String byGroup(CommandLine.Help help) {
    CommandSpec spec = help.commandSpec();
    List<OptionSpec> others = new ArrayList<>(spec.options());
    others.removeIf(OptionSpec::hidden);
    StringBuilder text = new StringBuilder();
    for (ConfigKey.Group group : ConfigKey.Group.values()) {
      List<OptionSpec> settings =
          group.keys().stream().map(key -> spec.findOption("--" + key.key())).toList();
      others.removeAll(settings);
      text.append("\n" + group.title() + ":\n").append(help.optionListExcludingGroups(settings));
    }
    return text + "\nOther options:\n" + help.optionListExcludingGroups(others);
  }

  private static String capitalized(String text) {
    return Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeProcess process = new NodeProcess(options.environment().variables());
    options.namedTls().ifPresent(folder -> flags.put(ConfigKey.TLS.key(), folder));
    ServerConfig config = load(Map.of(), process);
    process.begin(config, List.of());
    boolean hasNames = config.cluster().lacksIds();
    if (hasNames) {
      process.service().send("READY=1"); // An empty node waits for its peers.
      config =
          Bootstrap.byNames(
              config,
              ids -> {
                try {
                  return load(ids, process);
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    }
    NodeSupervisor node = process.start(config);
    // Do not wait for a leader: the first nodes of a cluster find one only after others have
    // started, too.
    process.service().send("READY=1");
    if (untilStdinCloses) {
      stopWithStandardInput(options.environment().in());
    }
    if (node.await() == NodeSupervisor.End.REMOVED) {
      if (hasNames) {
        throw new CommandFailed(
            ExitCode.REMOVED,
            "%s holds %s, which was removed from its cluster or replaced. Start this member on its newer folder, or on an empty one; if 'palisade member list' lacks it, add it first"
                .formatted(config.data(), config.self()));
      }
      throw new CommandFailed(
          ExitCode.REMOVED,
          "node "
              + config.self().value()
              + " was removed from its cluster, and its id cannot be used again; start a new node"
              + " with another id, an empty --data folder and --join=true, then add it with"
              + " 'palisade member add'");
    }
    return ExitCode.OK;
  }

  private ServerConfig load(Map<String, String> ids, NodeProcess process) throws IOException {
    Map<String, String> all = new TreeMap<>(flags);
    all.putAll(ids);
    Optional<Path> settings = Optional.ofNullable(file).map(options.environment()::path);
    return ServerConfig.load(all, options.environment().variables(), settings, process.memory());
  }

  /** A node of a temporary cluster stops when the process at the other end of this pipe ends. */
  private static void stopWithStandardInput(InputStream in) {
    Thread.ofPlatform()
        .daemon()
        .name("standard-input")
        .start(
            () -> {
              try {
                in.transferTo(OutputStream.nullOutputStream());
              } catch (IOException e) {
                LOG.warn("standard input failed: {}", e.getMessage());
              }
              System.exit(ExitCode.OK);
            });
  }
}
