package dev.palisade.cli;

import static java.util.Map.entry;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains an invalid command line, and names the command or flag that was probably meant. */
final class UsageHints {
  /** What people type, mostly from etcdctl, and the command that does it here. */
  static final Map<String, String> COMMANDS =
      Map.ofEntries(
          entry("version", "--version"),
          entry("backup", "snapshot save"),
          entry("restore", "snapshot restore"),
          entry("delete", "del"),
          entry("rm", "del"),
          entry("remove", "del"),
          entry("set", "put"),
          entry("ls", "range --keys-only"),
          entry("list", "range --keys-only"),
          entry("keys", "range --keys-only"),
          entry("start", "cluster up"),
          entry("up", "cluster up"),
          entry("stop", "cluster down"),
          entry("down", "cluster down"),
          entry("locks", "top locks"),
          entry("compaction", "compact"),
          entry("endpoint", "status"),
          entry("endpoint health", "health"),
          entry("alarm", "health"),
          entry("move-leader", "member transfer"),
          entry("user", "auth add"),
          entry("user list", "auth list"),
          entry("user get", "auth list"),
          entry("user delete", "auth drop"),
          entry("role", "auth role"),
          entry("role list", "auth list"),
          entry("role get", "auth list"),
          entry("role delete", "auth drop-role"),
          entry("auth status", "auth list"),
          entry("cluster start", "cluster up"),
          entry("cluster create", "cluster up"),
          entry("cluster stop", "cluster down"),
          entry("cluster health", "health"),
          entry("lease keep-alive", "lease renew"),
          entry("lease timetolive", "lease ttl"),
          entry("snapshot status", "snapshot verify"));

  /** The same for flags, of one command or of all that have the replacement. */
  private static final Map<String, String> FLAGS =
      Map.ofEntries(
          entry("-w", "--output"),
          entry("--write-out", "--output"),
          entry("--json", "--output"),
          entry("--cacert", "--tls-ca"),
          entry("--cert", "--tls-cert"),
          entry("--key", "--tls-key"),
          entry("--user", "--login"),
          entry("--password", "--login"),
          entry("--command-timeout", "--timeout"),
          entry("--dial-timeout", "--timeout"),
          entry("--consistency", "--stale"),
          entry("--rev", "--at-revision"),
          entry("--prev-kv", "--prev"),
          entry("--listen", "--observe"),
          entry("--data-dir", "--data"),
          entry("-y", "--yes"),
          entry("watch --rev", "--from"),
          entry("snapshot from-etcd --user", "--user-file"),
          entry("auth add --password", "--password-file"));

  private static final Set<String> ONLY_IN_ETCDCTL =
      Set.of("defrag", "make-mirror", "alarm disarm", "endpoint hashkv", "member update");

  private UsageHints() {}

  /** The message for the error in these arguments. */
  static String explain(ParameterException error, List<String> args) {
    // After an unknown word, the parser goes on, and takes the second of "user get" for a command.
    CommandLine parent = error.getCommandLine().getParent();
    if (parent != null && !parent.getUnmatchedArguments().isEmpty()) {
      return explain(new UnmatchedArgumentException(parent, parent.getUnmatchedArguments()), args);
    }
    CommandSpec command = error.getCommandLine().getCommandSpec();
    String message = String.valueOf(error.getMessage());
    if (isInTheCommandOfALock(error, args)) {
      message += "; put -- before a command with flags, as in 'palisade lock NAME -- ls -l'";
    } else if (error instanceof UnmatchedArgumentException unmatched
        && !unmatched.getUnmatched().isEmpty()) {
      String word = unmatched.getUnmatched().getFirst();
      if (word.startsWith("-")
          && !args.subList(0, Math.max(0, args.indexOf(word))).contains("--")) {
        String flag = word.split("=", 2)[0]; // Its value may be a password.
        message = "unknown option '" + flag + "'" + forFlag(command, flag);
      } else if (!command.subcommands().isEmpty()) {
        String next = args.stream().skip(args.indexOf(word) + 1L).findFirst().orElse("");
        message = "unknown command '" + word + "'" + forCommand(command, word, next);
      }
    }
    return message + "; see '" + command.qualifiedName() + " --help'";
  }

  private static boolean isInTheCommandOfALock(ParameterException error, List<String> args) {
    CommandSpec command = error.getCommandLine().getCommandSpec();
    if (!command.name().equals("lock") || args.contains("--")) {
      return false;
    }
    List<String> toRun = command.positionalParameters().getLast().originalStringValues();
    return !toRun.isEmpty()
        && error.getCommandLine().getUnmatchedArguments().stream()
            .allMatch(word -> args.indexOf(word) > args.indexOf(toRun.getFirst()));
  }

  private static String forCommand(CommandSpec parent, String word, String next) {
    for (String typed : List.of(below(parent, word + " " + next), below(parent, word))) {
      if (ONLY_IN_ETCDCTL.contains(typed)) {
        return "; use 'etcdctl " + typed + "' with the etcd port";
      }
      if (COMMANDS.containsKey(typed)) {
        return suggest("palisade " + COMMANDS.get(typed));
      }
    }
    List<String> names =
        parent.subcommands().entrySet().stream()
            .filter(each -> !each.getValue().getCommandSpec().usageMessage().hidden())
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return nearest(word, names.stream())
        .map(name -> suggest(parent.qualifiedName() + " " + name))
        .orElse(parent.parent() == null ? "" : "; expected one of " + String.join(", ", names));
  }

  private static String forFlag(CommandSpec command, String flag) {
    Stream<String> names =
        command.options().stream()
            .filter(each -> !each.hidden())
            .flatMap(each -> Stream.of(each.names()));
    return Optional.ofNullable(FLAGS.getOrDefault(below(command, flag), FLAGS.get(flag)))
        .filter(command.optionsMap()::containsKey)
        .or(() -> nearest(flag, names))
        .map(name -> suggest(name + valueOf(command.findOption(name))))
        .orElse(
            command.positionalParameters().isEmpty() || flag.startsWith("--")
                ? ""
                : "; put -- before arguments that begin with a dash");
  }

  private static String valueOf(OptionSpec option) {
    return option.arity().min() == 0 ? "" : " " + option.paramLabel();
  }

  /** The words after {@code palisade}. */
  private static String below(CommandSpec command, String words) {
    return (command.qualifiedName() + " " + words).split(" ", 2)[1];
  }

  private static String suggest(String words) {
    return "; you may mean '" + words + "'";
  }

  /** Allows one slip for every three letters, and two at most. */
  private static Optional<String> nearest(String word, Stream<String> names) {
    int mostSlips = Math.min(2, word.replace("-", "").length() / 3);
    DamerauLevenshteinDistance slips = new DamerauLevenshteinDistance();
    return names
        .filter(name -> Math.abs(name.length() - word.length()) <= mostSlips)
        .filter(name -> slips.apply(word, name) <= mostSlips)
        .min(Comparator.comparingInt(name -> slips.apply(word, name)));
  }
}
