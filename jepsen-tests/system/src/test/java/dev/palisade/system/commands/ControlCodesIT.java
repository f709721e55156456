package dev.palisade.system.commands;

import static dev.palisade.cli.Run.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.PalisadeClient;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** No command lets a text of a user steer the terminal, or forge a line of the output. */
@Timeout(600)
@Tag("long")
@Isolated("runs palisade lock in this JVM")
class ControlCodesIT {
  /** A colour, its form in one character, a delete, a change of direction, and a line break. */
  private static final String TEXT = "a\u001b[31m\u009b\u007f\u202e\r\nforged";

  private static final String CONTROL_CODE = "[\\p{Cc}\\p{Cf}&&[^\\n\\t]]";

  /** In these, % stands for the text, TOKEN for its fence's token, and DATA for the data folder. */
  private static final List<String> SHOWING_THE_TEXT =
      List.of(
          "get %",
          "get % --prefix",
          "get % --prefix --print-value-only",
          "range",
          "range --keys-only",
          "put % % --prev-kv --fence %:TOKEN",
          "put % stale --fence %:1",
          "put % unguarded",
          "watch % --from 1 --limit 2 --prev",
          "txn --if value(a)=1 --else range|''|z",
          "del %x",
          "del z% --prev-kv",
          "rewind % --at-revision 1",
          "export",
          "import bad.jsonl",
          "import %",
          "fence list",
          "fence check %",
          "fence history %",
          "fence history child",
          "fence grant % --if-free",
          "fence delete spare% --force",
          "quota list",
          "quota remove spare%",
          "elect %",
          "lock % --wait 100ms -- true",
          "auth list",
          "auth add %",
          "auth role % read",
          "top --times 1 --interval 100ms",
          "top key %",
          "top locks --times 1",
          "member remove %",
          "audit show DATA/audit",
          "inspect log % --debug",
          "snapshot verify %",
          "explain %",
          "check %",
          "lease ttl %",
          "compact %");

  /** These show the text only at times, as the newest events or the busiest keys. */
  private static final List<String> OTHERS =
      List.of(
          "status",
          "health",
          "member list",
          "lease list",
          "auth holdings",
          "top load --times 1 --interval 100ms",
          "top prefixes --times 1 --interval 100ms",
          "inspect log DATA --records",
          "debug bundle");

  /** They run nodes or tests, or print only their own texts. */
  private static final Set<String> WITHOUT_TEXTS_OF_USERS =
      Set.of(
          "bench",
          "certs",
          "chaos",
          "cluster",
          "completion",
          "console",
          "convert",
          "demo",
          "etcd",
          "help",
          "manual",
          "recover",
          "server",
          "sim");

  @TempDir static Path folder;
  private static ProcessCluster cluster;
  private static PalisadeClient client;
  private static FenceToken token;

  @BeforeAll
  static void start() throws Exception {
    cluster = ProcessCluster.create(1).configure("audit=all");
    client = cluster.start().client();
    client.put(TEXT, TEXT);
    token = client.fences().grant(TEXT, TEXT);
    client.fences().grantChild(token, "child", TEXT);
    client.fences().protect(TEXT, TEXT);
    client.quotas().set(Bytes.of(TEXT), 1_000);
    ok(cluster.run(Run.in(folder), "auth", "role", "reader", "read keys=a\u202eforged*"));
    Files.writeString(folder.resolve("bad.jsonl"), "forged\u001b\u009b");
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void noCommandPrintsAControlCodeOrAForgedLine() throws IOException {
    SoftAssertions softly = new SoftAssertions();
    for (String format : List.of("", " -o json")) {
      client.put("z" + TEXT, TEXT);
      client.fences().grant("spare" + TEXT, TEXT);
      client.quotas().set(Bytes.of("spare" + TEXT), 1_000);
      for (String command : commands()) {
        Run run = run(command, format);
        String all = run.out() + run.err();
        softly.assertThat(all).as(command + format).doesNotContainPattern(CONTROL_CODE);
        if (!command.contains("--debug")) { // A stack trace keeps the lines of its message.
          softly.assertThat(all).as(command + format).doesNotContain("\nforged");
        }
        if (SHOWING_THE_TEXT.contains(command)) {
          softly.assertThat(all).as(command + format).contains("forged");
        } else {
          softly.assertThat(run.exitCode()).as(all).isNotEqualTo(ExitCode.USAGE);
        }
      }
    }
    softly.assertAll();
  }

  @Test
  void theSweepKnowsEveryCommand() {
    Set<String> unknown = new TreeSet<>();
    Run.allCommands()
        .getSubcommands()
        .forEach(
            (name, command) -> {
              if (!command.getCommandSpec().usageMessage().hidden()) {
                unknown.add(name);
              }
            });
    commands().forEach(command -> unknown.remove(command.split(" ", 2)[0]));
    unknown.removeAll(WITHOUT_TEXTS_OF_USERS);

    assertThat(unknown).isEmpty();
  }

  @Test
  void aProgramStillGetsTheExactBytes() {
    Run.Place pipe = Run.in(folder);
    client.put("exact/" + TEXT, TEXT);
    String export = ok(cluster.run(pipe, "export", "--prefix=exact/"));
    client.delete("exact/" + TEXT);
    ok(cluster.run(pipe.typing(export), "import"));

    assertThat(ok(cluster.run(pipe, "get", "exact/" + TEXT))).isEqualTo(TEXT);
    assertThat(ok(cluster.run(pipe.onATerminal(80), "get", "exact/" + TEXT, "--raw")))
        .isEqualTo(TEXT);
  }

  private static List<String> commands() {
    return Stream.concat(SHOWING_THE_TEXT.stream(), OTHERS.stream()).toList();
  }

  /** Words are separated by spaces, and | stands for a space within a word. */
  private static Run run(String command, String format) {
    Path data = cluster.cluster().logFile(1).resolveSibling("data");
    List<String> words = new ArrayList<>();
    for (String word : command.replaceFirst("( -- .*|)$", format + "$1").split(" ", -1)) {
      words.add(
          word.replace('|', ' ')
              .replace("%", TEXT)
              .replace("TOKEN", Long.toString(token.token()))
              .replace("DATA", data.toString()));
    }
    return Run.in(folder)
        .with("PALISADE_ENDPOINTS", String.join(",", cluster.endpoints()))
        .onATerminal(1_000)
        .patient()
        .palisade(words);
  }
}
