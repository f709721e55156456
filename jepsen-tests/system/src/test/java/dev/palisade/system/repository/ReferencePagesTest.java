package dev.palisade.system.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.etcd.EtcdFlags;
import dev.palisade.kv.server.config.ConfigKey;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * The marked blocks of docs/reference/settings.md and docs/reference/cli.md are generated from the
 * code. With {@code -Ddocs.update=true} this test writes them again.
 */
class ReferencePagesTest {
  private static final String END = "<!-- end -->\n";
  private static final String EXIT_CODES =
      "kvstore/cli/src/main/java/dev/palisade/cli/base/ExitCode.java";

  @Test
  void everySettingIsListedAsTheServerKnowsIt() throws IOException {
    StringBuilder tables = new StringBuilder();
    for (ConfigKey.Group group : ConfigKey.Group.values()) {
      tables.append(
          "\n## %s\n\n| setting | default | meaning |\n|---|---|---|\n".formatted(group.title()));
      for (ConfigKey key : group.keys()) {
        tables.append(
            "| `%s` | %s | %s |\n".formatted(key.key(), defaultOf(key), key.description()));
      }
    }
    assertBlock("docs/reference/settings.md", "settings", tables.toString().stripLeading());
  }

  @Test
  void everyCommandIsListedInAlphabeticalOrder() throws IOException {
    String list =
        below(Run.allCommands()).map(ReferencePagesTest::entry).collect(Collectors.joining());
    assertBlock("docs/reference/cli.md", "commands", list);
  }

  @Test
  void everyExitCodeIsExplainedByItsJavadoc() throws Exception {
    String source = Files.readString(Repository.root().resolve(EXIT_CODES));
    Map<Integer, String> meanings = new TreeMap<>();
    for (Field code : ExitCode.class.getFields()) {
      Matcher javadoc =
          Pattern.compile("/\\*\\*([^/]*)\\*/\\s*public static final int " + code.getName() + " ")
              .matcher(source);
      assertThat(javadoc.find()).as("Javadoc of " + code.getName()).isTrue();
      meanings.put(code.getInt(null), javadoc.group(1).replaceAll("[\\s*]+", " ").strip());
    }
    StringBuilder table = new StringBuilder("| code | meaning |\n|---:|---|\n");
    meanings.forEach((code, meaning) -> table.append("| %d | %s |\n".formatted(code, meaning)));
    assertBlock("docs/reference/cli.md", "exit codes", table.toString());
  }

  @Test
  void everyFlagOfEtcdIsListedAsItIsTreated() throws IOException {
    assertBlock(
        "docs/reference/etcd-flags.md", "translated", tableOf("meaning", EtcdFlags.TRANSLATED));
    assertBlock("docs/reference/etcd-flags.md", "ignored", tableOf("because", EtcdFlags.IGNORED));
    assertBlock("docs/reference/etcd-flags.md", "refused", tableOf("because", EtcdFlags.REFUSED));
  }

  private static String tableOf(String heading, List<EtcdFlags.Row> rows) {
    StringBuilder table = new StringBuilder("| flags | " + heading + " |\n|---|---|\n");
    for (EtcdFlags.Row row : rows) {
      String flags =
          row.flags().stream()
              .map(flag -> (flag.wasExperimental() ? "[experimental-]" : "") + flag.name())
              .collect(Collectors.joining("`, `", "`", "`"));
      String unless = row.harmless().isEmpty() ? "" : ", unless it is `" + row.harmless() + "`";
      table.append("| %s%s | %s |\n".formatted(flags, unless, row.text()));
    }
    return table.toString();
  }

  private static String defaultOf(ConfigKey key) {
    String value = key.standard();
    if (value == null) {
      return "required";
    }
    return value.isEmpty() ? "empty" : "`" + value + "`";
  }

  private static Stream<CommandLine> below(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .distinct() // An alias is a second key of the same command.
        .filter(command -> !command.getCommandSpec().usageMessage().hidden())
        .sorted(Comparator.comparing(CommandLine::getCommandName));
  }

  private static String entry(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    String subcommands =
        below(command)
            .map(each -> "`" + each.getCommandName() + "`")
            .collect(Collectors.joining(", "));
    return "- `%s`: %s%s\n"
        .formatted(
            synopsis(spec),
            firstSentence(spec),
            subcommands.isEmpty() ? "" : " Subcommands: " + subcommands + ".");
  }

  private static String synopsis(CommandSpec command) {
    return Stream.concat(
            Stream.of(command.qualifiedName().substring("palisade ".length())),
            command.positionalParameters().stream().map(ReferencePagesTest::label))
        .collect(Collectors.joining(" "));
  }

  private static String label(PositionalParamSpec parameter) {
    String label = parameter.paramLabel() + (parameter.isMultiValue() ? "…" : "");
    return parameter.arity().min() == 0 ? "[" + label + "]" : label;
  }

  private static String firstSentence(CommandSpec command) {
    String[] header = command.usageMessage().header();
    String[] lines = header.length > 0 ? header : command.usageMessage().description();
    assertThat(lines).as("description of " + command.qualifiedName()).isNotEmpty();
    return lines[0].replace("%n", " ").replace("%%", "%").strip().split("(?<=\\.) ", 2)[0];
  }

  private static void assertBlock(String page, String name, String block) throws IOException {
    Path file = Repository.root().resolve(page);
    String now = Files.readString(file);
    String begin = "<!-- generated: " + name + " -->\n";
    assertThat(now).as(page).containsSubsequence(begin, END);
    int from = now.indexOf(begin) + begin.length();
    String expected =
        now.substring(0, from) + "\n" + block + "\n" + now.substring(now.indexOf(END, from));
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file))
        .as(page + "; write it again with -Ddocs.update=true")
        .isEqualTo(expected);
  }
}
