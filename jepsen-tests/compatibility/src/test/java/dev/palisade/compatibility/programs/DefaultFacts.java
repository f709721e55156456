package dev.palisade.compatibility.programs;

import dev.palisade.client.PalisadeClient;
import dev.palisade.guards.boot.PalisadeProperties;
import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.ServerConfig;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Describes the values that a program gets for what it leaves out. */
final class DefaultFacts {
  static final String FILE = "defaults.txt";

  private static final String DEFAULTS_TO = ": defaults to ";
  private static final String NOTHING = "nothing";
  private static final Pattern NUMBER_IN_HELP =
      Pattern.compile("(?i)default: (\\d+(?:[.,]\\d+)*)\\b");

  private final List<String> lines = new ArrayList<>();

  private DefaultFacts() {}

  /** Describes the checkout, whose libraries must be on the class path. */
  static Facts of(Checkout checkout, Path scratch) throws Exception {
    DefaultFacts facts = new DefaultFacts();
    facts.addFlags(CommandFacts.palisade().getCommandSpec());
    facts.addSettings();
    facts.addDerivedSettings();
    facts.addMemory(checkout, scratch);
    facts.addStarter();
    facts.addClient();
    return Facts.of(facts.lines);
  }

  static Facts ofFlags(CommandLine command) throws Exception {
    DefaultFacts facts = new DefaultFacts();
    facts.addFlags(command.getCommandSpec());
    return Facts.of(facts.lines);
  }

  private void addFlags(CommandSpec command) throws Exception {
    for (OptionSpec option : command.options()) {
      if (option.inherited()
          || option.required()
          || option.usageHelp()
          || option.versionHelp()
          || isSetting(command, option)) {
        continue;
      }
      for (String name : option.names()) {
        add(command.qualifiedName() + " " + name, valueOf(option));
      }
    }
    for (CommandLine each : command.subcommands().values()) {
      addFlags(each.getCommandSpec());
    }
  }

  private static boolean isSetting(CommandSpec command, OptionSpec option) {
    return command.name().equals("server")
        && Arrays.stream(ConfigKey.values())
            .anyMatch(key -> option.longestName().equals("--" + key.key()));
  }

  /** What the parser gives the command. If it gives nothing, only the help can tell a number. */
  private static @Nullable Object valueOf(OptionSpec option) throws Exception {
    String declared = option.defaultValue();
    if (declared != null) {
      return option.converters().length == 1 && !option.isMultiValue()
          ? option.converters()[0].convert(declared)
          : declared;
    }
    Object initial = option.initialValue();
    if (!text(initial).equals(NOTHING)) {
      return initial;
    }
    if (option.type() == boolean.class) {
      return false;
    }
    Matcher help = NUMBER_IN_HELP.matcher(String.join(" ", option.description()));
    return help.find() ? help.group(1) : null;
  }

  private void addSettings() throws IOException {
    Map<String, String> loaded = new HashMap<>();
    load(Map.of())
        .shown()
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> loaded.put(pair[0], pair[1]));
    for (ConfigKey key : ConfigKey.values()) {
      if (key.standard() != null) {
        add("setting " + key.key(), loaded.get(key.key()));
      }
    }
  }

  /** Empty settings for which the node works out a value. */
  private void addDerivedSettings() throws IOException {
    ServerConfig plain = load(Map.of());
    add("empty listen-peers of member a:1,b:2", plain.listen().peers().getFirst());
    add("empty listen-clients of member a:1,b:2", Objects.requireNonNull(plain.listen().clients()));
    add("empty keep-seconds", plain.edge().keepSeconds());
    add(
        "empty keep-seconds with keep-revisions",
        load(Map.of("keep-revisions", "5")).edge().keepSeconds());
    ServerConfig.Etcd etcd = load(Map.of("listen-etcd", "0.0.0.0:3")).listen().etcd();
    add(
        "empty advertise-etcd of member a:1,b:2 on 0.0.0.0:3",
        Objects.requireNonNull(etcd).advertised().getFirst().address());
  }

  private static ServerConfig load(Map<String, String> more) throws IOException {
    Map<String, String> flags = new HashMap<>(more);
    flags.putAll(Map.of("node-id", "1", "cluster-id", "7", "data", "d", "members", "1=a:1,b:2"));
    return ServerConfig.load(flags, Map.of(), Optional.empty());
  }

  /** Asks the launcher's script about made-up machines. */
  private void addMemory(Checkout checkout, Path scratch) throws IOException {
    Path script =
        checkout.root().resolve("kvstore/cli/src/main/resources/dev/palisade/cli/local/memory.sh");
    Path memory = Files.createDirectories(scratch.resolve("proc")).resolve("meminfo");
    for (int gib : List.of(1, 8, 64)) {
      Files.writeString(memory, "MemTotal: " + (gib << 20) + " kB\n");
      String ask = ". \"$0\" && share_of_machine 1 \"$1\" && echo \"${mib}m\"";
      Process shell =
          new ProcessBuilder("/bin/sh", "-c", ask, script.toString(), scratch.toString())
              .redirectErrorStream(true)
              .start();
      add("PALISADE_MEMORY on a machine of " + gib + " GiB", shell.inputReader().readLine());
    }
  }

  private void addStarter() throws ReflectiveOperationException {
    PalisadeProperties bound =
        new Binder(new MapConfigurationPropertySource())
            .bindOrCreate("palisade", PalisadeProperties.class);
    for (RecordComponent each : PalisadeProperties.class.getRecordComponents()) {
      add("starter " + each.getName(), each.getAccessor().invoke(bound));
    }
  }

  /** The builder has no getters. */
  private void addClient() throws IllegalAccessException {
    Object builder = PalisadeClient.builder();
    for (Field field : builder.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())
          && (field.getType().isPrimitive() || field.getType() == Duration.class)) {
        field.setAccessible(true);
        add("client " + field.getName(), field.get(builder));
      }
    }
  }

  private void add(String name, @Nullable Object value) {
    lines.add(name + DEFAULTS_TO + text(value));
  }

  private static String text(@Nullable Object value) {
    String text =
        switch (value) {
          case null -> "";
          case Collection<?> all ->
              all.stream().map(DefaultFacts::text).collect(Collectors.joining(","));
          case InetSocketAddress address -> address.getHostString() + ":" + address.getPort();
          default -> value.toString();
        };
    return text.isEmpty() ? NOTHING : text;
  }
}
