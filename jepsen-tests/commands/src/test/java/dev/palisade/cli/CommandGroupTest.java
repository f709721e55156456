package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.GlobalOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CommandGroupTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void everyCommandThatIsNotHiddenIsInExactlyOneGroup() {
    CommandLine root = Palisade.commandLine(new GlobalOptions(CommandEnvironment.ofThisProcess()));
    assertThat(CommandGroup.ALL.stream().flatMap(group -> group.commands().stream()))
        .containsExactlyInAnyOrderElementsOf(root.getHelp().subcommands().keySet());
  }

  @Test
  void theHelpListsEachCommandBelowTheHeadingOfItsGroup() {
    assertThat(Run.in(folder).palisade("help").out()).containsSubsequence(headingsAndCommands());
  }

  @Test
  @Tag("long")
  void theManualPageHasTheSameGroups() throws IOException {
    Run.in(folder).palisade("manual", "man");
    assertThat(Files.readString(folder.resolve("man/palisade.1")))
        .containsSubsequence(headingsAndCommands());
  }

  @Test
  void theCommandsBelowAnotherStayInOneList() {
    assertThat(Run.in(folder).palisade("help", "demo").out()).contains("Commands:\n  zombie ");
  }

  private static List<String> headingsAndCommands() {
    List<String> expected = new ArrayList<>();
    for (CommandGroup group : CommandGroup.ALL) {
      expected.add("\n" + group.heading() + ":");
      group.commands().forEach(name -> expected.add("\n  " + name + " "));
    }
    return expected;
  }
}
