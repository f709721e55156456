package dev.palisade.cli.etcd;

import dev.palisade.kv.server.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects etcd's flags from the command line, the variables or a file, by etcd's rules. */
public final class GivenFlags {
  /** What the command line asks for. */
  public enum Action {
    RUN,
    DRY_RUN,
    VERSION,
    HELP
  }

  private static final String PREFIX = "ETCD_";
  private static final String CONFIG_FILE = "config-file";
  private static final Pattern WORD = Pattern.compile("--?([^-=][^=]*)(?:=(.*))?", Pattern.DOTALL);
  private static final Map<String, Action> ACTIONS =
      Map.of(
          "dry-run",
          Action.DRY_RUN,
          "version",
          Action.VERSION,
          "help",
          Action.HELP,
          "h",
          Action.HELP);

  private final Map<String, FlagValue> values = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();
  private final Findings findings = new Findings();
  private Action action = Action.RUN;

  private GivenFlags() {}

  /**
   * Reads them all. A flag that is unknown, malformed or also a variable becomes a finding.
   *
   * @param folder relative paths start here
   * @throws IllegalArgumentException if the words name a subcommand, or the file is not YAML
   * @throws IOException if the file cannot be read
   */
  public static GivenFlags read(List<String> words, Map<String, String> environment, Path folder)
      throws IOException {
    GivenFlags given = new GivenFlags();
    given.readWords(new ArrayDeque<>(words));
    if (given.action == Action.VERSION || given.action == Action.HELP) {
      given.findings.requireNone();
      return given;
    }
    Map<String, FlagValue> variables = given.variablesIn(environment);
    FlagValue file = given.get(CONFIG_FILE).orElse(variables.get(CONFIG_FILE));
    if (file == null) {
      variables.forEach(given::addVariable);
    } else {
      given.values.putAll(variables);
      given.replaceBy(file, folder);
    }
    return given;
  }

  public Action action() {
    return action;
  }

  Findings findings() {
    return findings;
  }

  List<String> warnings() {
    return warnings;
  }

  /** An empty value counts as none. */
  Optional<FlagValue> get(String name) {
    if (EtcdFlags.spelled(name).isEmpty()) {
      throw new IllegalStateException("etcd has no flag " + name);
    }
    return Optional.ofNullable(values.get(name)).filter(value -> !value.text().isEmpty());
  }

  FlagValue get(String name, String standard) {
    return get(name).orElseGet(() -> new FlagValue(standard, "the default of --" + name));
  }

  boolean has(String name) {
    return get(name).isPresent();
  }

  boolean isOn(String name) {
    return get(name, "false").isTrue();
  }

  private void readWords(Deque<String> words) {
    while (!words.isEmpty() && action != Action.HELP) {
      String word = words.remove();
      if (word.equals("--") && words.isEmpty()) {
        return;
      }
      Matcher parts = WORD.matcher(word);
      if (parts.matches()) {
        findings.check(() -> readFlag(parts.group(1), parts.group(2), words));
      } else if (word.equals("gateway") || word.equals("grpc-proxy")) {
        throw new IllegalArgumentException("Palisade has no %s; run that of etcd".formatted(word));
      } else {
        findings.add(new IllegalArgumentException(whyNoFlag(word)));
      }
    }
  }

  private static String whyNoFlag(String word) {
    return switch (word) {
      case "true", "false" ->
          "'%s' is not a flag; write a switch as --FLAG=%s".formatted(word, word);
      default -> "'%s' is not a flag; expected --FLAG=VALUE".formatted(word);
    };
  }

  private void readFlag(String spelling, @Nullable String attached, Deque<String> words) {
    String source = "flag --" + spelling;
    Action asked = ACTIONS.get(spelling);
    if (asked != null) {
      if (attached == null || new FlagValue(attached, source).isTrue()) {
        action = asked;
      }
      return;
    }
    EtcdFlag flag = EtcdFlags.spelled(spelling).orElse(null);
    if (flag == null) {
      if (attached == null && !words.isEmpty() && !words.element().startsWith("-")) {
        words.remove(); // Its value, which may be a secret.
      }
      throw unknown(source, spelling);
    }
    String text = attached;
    if (text == null) {
      text = flag.isSwitch() ? "true" : words.poll();
    }
    if (text == null || (flag.isSwitch() && text.isEmpty())) {
      throw new IllegalArgumentException(source + " needs a value");
    }
    values.put(flag.name(), new FlagValue(text, source));
  }

  static IllegalArgumentException unknown(String source, String spelling) {
    String advice =
        Stream.of(ConfigKey.values())
            .filter(key -> key.key().equals(spelling))
            .findFirst()
            .map(key -> "give this setting of Palisade as the variable " + key.environmentName())
            .orElse("correct or remove it; 'palisade etcd --help' lists the flags");
    return new IllegalArgumentException("unknown %s; %s".formatted(source, advice));
  }

  /** Installers and Kubernetes set other variables with etcd's prefix, some of them to secrets. */
  private Map<String, FlagValue> variablesIn(Map<String, String> environment) {
    Map<String, String> left = new TreeMap<>(environment);
    left.entrySet()
        .removeIf(each -> !each.getKey().startsWith(PREFIX) || each.getValue().isEmpty());
    Map<String, FlagValue> found = new TreeMap<>();
    for (EtcdFlag flag : EtcdFlags.all().toList()) {
      for (String spelling : flag.spellings()) {
        String variable = PREFIX + spelling.toUpperCase(Locale.ROOT).replace('-', '_');
        String text = left.remove(variable);
        if (text != null) {
          found.putIfAbsent(flag.name(), new FlagValue(text, "variable " + variable));
        }
      }
    }
    if (!left.isEmpty()) {
      warnings.add(
          "ignoring variables that name no flag of etcd: " + String.join(", ", left.keySet()));
    }
    return found;
  }

  private void addVariable(String name, FlagValue variable) {
    FlagValue flag = values.putIfAbsent(name, variable);
    if (flag != null) {
      findings.add(
          new IllegalArgumentException(
              "%s conflicts with %s; remove one of them"
                  .formatted(variable.source(), flag.source())));
    }
  }

  private void replaceBy(FlagValue file, Path folder) throws IOException {
    values.remove(CONFIG_FILE);
    if (!values.isEmpty()) {
      warnings.add(
          "as in etcd, the configuration file replaces "
              + values.values().stream().map(FlagValue::source).collect(Collectors.joining(", ")));
    }
    values.clear();
    values.putAll(EtcdConfigFile.read(folder.resolve(file.text()), warnings::add, findings));
    values.put(CONFIG_FILE, file);
  }
}
