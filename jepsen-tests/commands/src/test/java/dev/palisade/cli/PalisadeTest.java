package dev.palisade.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PalisadeTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void withoutACommandTheUserIsToldHowToAsk() {
    Run run = Run.in(folder).palisade();
    assertEquals(ExitCode.USAGE, run.exitCode());
    assertEquals("palisade: name a command; see 'palisade --help'\n", run.err());
  }

  @Test
  void anUnknownCommandIsAUsageError() {
    Run run = Run.in(folder).palisade("gte", "a");
    assertEquals(ExitCode.USAGE, run.exitCode());
    assertEquals(1, run.err().lines().count(), run::err);
    assertEquals("", run.out());
  }

  @Test
  void versionAndHelpSucceed() {
    assertTrue(Run.in(folder).palisade("--version").out().startsWith("palisade "));
    Run help = Run.in(folder).palisade("help");
    assertEquals(ExitCode.OK, help.exitCode());
    assertTrue(help.out().contains("Exit codes: 0 ok"), help::out);
  }

  /** With a further word, the help comes from the commands themselves. */
  @Test
  void theSummariesInTheHelpAreThoseOfTheCommands() {
    assertEquals(
        Run.in(folder).palisade("--help", "--debug").out(),
        Run.in(folder).palisade("--help").out());
  }

  @Test
  void optionsMayComeBeforeTheCommandAndHaveItsName() {
    for (String options : List.of("--dir get", "--dir=get --debug", "-o json", "-ojson")) {
      Run run = Run.in(folder).palisade((options + " put --help").split(" ", -1));
      assertTrue(run.out().startsWith("Usage: palisade put "), run::err);
    }
    assertTrue(Run.in(folder).palisade("--help", "put").out().contains("Run a cluster:"));
  }

  @Test
  void completionKnowsTheCommandsAndTheirOptions() {
    Run run = Run.in(folder).palisade("completion", "bash");
    assertEquals(ExitCode.OK, run.exitCode());
    assertTrue(run.out().contains("--endpoints"), "options are completed");
  }

  @Test
  @Tag("long")
  void everyCommandHasAManualPageWithItsOptions() throws IOException {
    assertEquals(ExitCode.OK, Run.in(folder).palisade("manual", "man").exitCode());
    assertTrue(Files.readString(folder.resolve("man/palisade.1")).contains(".SH COMMANDS"));
    String put = Files.readString(folder.resolve("man/palisade-put.1"));
    assertTrue(put.startsWith(".TH PALISADE-PUT 1"), put);
    assertTrue(put.contains("\\-\\-endpoints"), put);
    String member = Files.readString(folder.resolve("man/palisade-member.1"));
    assertTrue(member.contains(".SS \"palisade member transfer\""), member);
  }

  @Test
  void whatMakesNoSenseIsRefusedBeforeAnyNodeIsAsked() {
    Run.Place place = Run.in(folder).with("PALISADE_ENDPOINTS", "127.0.0.1:1");
    String[][] nonsense = {
      {"put", "a"},
      {"put", "a", "1", "--file", "f"},
      {"put", "a", "1", "--fence", "f"},
      {"put", "a", "1", "--fence", "f:0"},
      {"put", "xyz", "00", "--hex"},
      {"get"},
      {"get", "a", "--at-time", "yesterday"},
      {"get", "a", "--at-revision", "3", "--at-time", "2026-01-01T00:00:00Z"},
      {"get", "a", "-o", "xml"},
      {"del", "a", "--prefix", "--to", "b"},
      {"range", "b", "a"},
      {"range", "a", "--prefix", "b"},
      {"txn"},
      {"txn", "--then", "fly a"},
      {"txn", "--hex", "--then", "put key 00"},
      {"fence"},
      {"fence", "release", "f"},
      {"cluster", "up", "--nodes", "4"},
      {"bench", "put", "--keys", "0"},
      {"bench", "compare", "--peers", "consul"},
      {"server", "--node-id", "1"},
      {"server", "--node-di", "1"},
      {"status", "--timeout", "now"},
    };
    for (String[] command : nonsense) {
      Run run = place.palisade(command);
      String shown = String.join(" ", command) + ": " + run.err();
      assertEquals(ExitCode.USAGE, run.exitCode(), shown);
      assertEquals(1, run.err().lines().count(), shown);
      assertEquals("", run.out(), shown);
    }
  }

  @Test
  void aFileThatCannotBeUsedIsNamedWithTheReason() throws IOException {
    Files.createFile(folder.resolve("nothing"));
    Run.Place place = Run.in(folder).with("PALISADE_ENDPOINTS", "127.0.0.1:1");
    String login = place.palisade("get", "a", "--login", "nothing").err();
    assertTrue(login.contains("nothing is empty; expected a token"), login);
    String empty = place.palisade("debug", "timeline", "nothing").err();
    assertTrue(empty.contains("nothing is not a debug bundle"), empty);
    String none = place.palisade("debug", "timeline", ".").err();
    assertTrue(none.contains("cannot read the debug bundle " + folder), none);
  }

  @Test
  @Timeout(120)
  void aWatchThatNoNodeAnswersSaysWhyItShowsNothing() throws Exception {
    PipedInputStream said = new PipedInputStream();
    CommandEnvironment environment =
        new CommandEnvironment(
            InputStream.nullInputStream(),
            new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
            new PrintStream(new PipedOutputStream(said), true, StandardCharsets.UTF_8),
            0,
            Map.of(),
            folder);
    String[] watch = {"watch", "k", "--endpoints", "127.0.0.1:1", "--timeout", "100ms"};
    Thread watching = Thread.ofPlatform().start(() -> Palisade.run(environment, watch));
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(said, StandardCharsets.UTF_8))) {
      String line = lines.readLine();
      assertTrue(line.startsWith("still waiting: who: no answer"), line);
    } finally {
      watching.interrupt();
      watching.join();
    }
  }

  @Test
  void errorsAreJsonWhenJsonIsAskedFor() {
    Run run = Run.in(folder).palisade("get", "a", "-o", "json");
    assertEquals(ExitCode.USAGE, run.exitCode());
    assertTrue(run.err().startsWith("{\"error\": \"no cluster found"), run::err);
    assertTrue(run.err().endsWith("\"exit_code\": 2}\n"), run::err);
  }

  @Test
  void usageErrorsAreJsonToo() {
    String[][] wrong = {
      {"-o", "json"},
      {"gte", "a", "--output=json"},
      {"get", "-o=json"},
      {"get", "a", "--at-revision", "x", "-ojson"},
      {"put", "a", "--fence", "f", "1", "-o", "JSON"},
    };
    for (String[] command : wrong) {
      Run run = Run.in(folder).palisade(command);
      assertEquals(ExitCode.USAGE, run.exitCode(), run::err);
      assertTrue(run.err().startsWith("{\"error\": \""), run::err);
      assertTrue(run.err().endsWith("\"exit_code\": 2}\n"), run::err);
      assertEquals("", run.out());
    }
    Run behind = Run.in(folder).palisade("get", "a", "b", "--", "-o", "json");
    assertTrue(behind.err().startsWith("palisade: "), behind::err);
  }

  @Test
  @Tag("long")
  void helpFitsTheTerminal() {
    Run.Place place = Run.in(folder).with("COLUMNS", "64");
    CommandLine root = Palisade.commandLine(new GlobalOptions(CommandEnvironment.ofThisProcess()));
    List<String> names = new ArrayList<>(List.of(""));
    root.getSubcommands()
        .forEach(
            (name, command) -> {
              names.add(name);
              command.getSubcommands().keySet().forEach(sub -> names.add(name + " " + sub));
            });
    for (String name : names) {
      String help = place.palisade((name + " --help").strip().split(" ")).out();
      help.lines().forEach(line -> assertTrue(line.length() <= 64, name + ": " + line));
    }
  }

  /** picocli formats these texts, and warns the user about a percent sign that is not doubled. */
  @Test
  void everyDescriptionIsAValidFormat() {
    assertFormats(Palisade.commandLine(new GlobalOptions(CommandEnvironment.ofThisProcess())));
  }

  private static void assertFormats(CommandLine command) {
    CommandLine.Model.CommandSpec spec = command.getCommandSpec();
    List<String> texts = new ArrayList<>(List.of(spec.usageMessage().description()));
    assertFalse(texts.isEmpty(), spec.qualifiedName() + " has no description");
    texts.addAll(List.of(spec.usageMessage().footer()));
    for (String text : texts) {
      assertDoesNotThrow(() -> text.formatted(), spec.qualifiedName() + ": " + text);
    }
    command.getSubcommands().values().forEach(PalisadeTest::assertFormats);
  }

  @Test
  void aStackTraceIsShownOnlyWhenItIsAskedFor() {
    assertTrue(Run.in(folder).palisade("get", "a", "--debug").err().contains("\tat dev.palisade"));
  }

  @Test
  void theServerHasAFlagForEverySettingAndSaysWhichIsMissing() {
    String help = Run.in(folder).palisade("server", "--help").out();
    assertTrue(help.contains("--election-timeout-millis"), help);
    Run run = Run.in(folder).with("PALISADE_CLUSTER_ID", "7").palisade("server", "--data=d");
    assertEquals(ExitCode.USAGE, run.exitCode());
    assertTrue(run.err().contains("is missing; give --"), run::err);
  }
}
