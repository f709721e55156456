package dev.palisade.system.repository;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Finds the {@code palisade} commands in the code of a document, and compares them with ours. */
final class NamedCommands {
  private static final Pattern CODE = Pattern.compile("(?s)```\\w*\n(.*?)```|`([^`\n]+)`");

  /** The program where a shell expects a command, so not the user or the folder of that name. */
  private static final Pattern PROGRAM =
      Pattern.compile(
          "(?:^|\\$ |[(;|&{]|\\b(?:do|then|sudo) |-- )\\s*(?:[A-Z_]+=\\S+ )*"
              + "(?:\\S*(?:scripts|bin)/)?palisade (?=[a-z-])");

  private static final Pattern WORD =
      Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\$\\([^)]*\\)|[^\\s;)])+|[;)]");
  private static final Pattern END = Pattern.compile("--|[;)]|\\d?[#|&<>].*");
  private static final Pattern FLAG = Pattern.compile("--?[a-zA-Z].*");
  private static final Pattern NAME = Pattern.compile("[a-z][a-z-]*");

  /** Not a command: a text in the format of encrypted backups. */
  private static final String BACKUP_LABEL = "palisade backup 1";

  private NamedCommands() {}

  /** The words after {@code palisade} of each command. */
  static List<List<String>> in(String document) {
    return CODE.matcher(document)
        .results()
        .map(code -> code.group(1) == null ? code.group(2) : code.group(1))
        .filter(code -> !code.equals(BACKUP_LABEL))
        .flatMap(code -> code.replace("\\\n", " ").lines())
        .flatMap(line -> PROGRAM.matcher(line).results().map(at -> line.substring(at.end())))
        .map(NamedCommands::words)
        .toList();
  }

  private static List<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(MatchResult::group)
        .takeWhile(word -> !END.matcher(word).matches())
        .toList();
  }

  /** The subcommands and flags among these words that do not exist. */
  static List<String> unknown(CommandLine root, List<String> command) {
    List<String> unknown = new ArrayList<>();
    CommandSpec at = root.getCommandSpec();
    Deque<String> words = new ArrayDeque<>(command);
    while (!words.isEmpty()) {
      String word = words.remove();
      CommandLine subcommand = at.subcommands().get(word);
      if (FLAG.matcher(word).matches()) {
        String flag = word.split("=", 2)[0];
        OptionSpec option = at.optionsMap().getOrDefault(flag, at.negatedOptionsMap().get(flag));
        if (option == null) {
          unknown.add(at.qualifiedName() + " " + flag);
        } else if (option.arity().min() > 0 && flag.equals(word)) {
          words.poll(); // Its value.
        }
      } else if (subcommand != null) {
        at = subcommand.getCommandSpec();
      } else if (!at.subcommands().isEmpty() && !isArgument(at, word)) {
        if (NAME.matcher(word).matches()) {
          unknown.add(at.qualifiedName() + " " + word);
        }
        break; // Otherwise a placeholder; either way, the flags after it have no command.
      }
    }
    return unknown;
  }

  /** Some commands take a subcommand or an argument, as in {@code bench put}. */
  private static boolean isArgument(CommandSpec command, String word) {
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      Iterable<String> candidates = parameter.completionCandidates();
      if (candidates == null) {
        return true;
      }
      for (String candidate : candidates) {
        if (candidate.equalsIgnoreCase(word)) {
          return true;
        }
      }
    }
    return false;
  }
}
