package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.base.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class UsageHintsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          version                      | 'palisade --version'
          backup                       | 'palisade snapshot save'
          delete a                     | 'palisade del'
          ls                           | 'palisade range --keys-only'
          stauts                       | 'palisade status'
          endpoint health              | 'palisade health'
          endpoint status -w table     | 'palisade status'
          defrag                       | 'etcdctl defrag'
          xyzzy                        | unknown command 'xyzzy'; see
          cluster start --nodes 3      | 'palisade cluster up'
          lease keep-alive 1           | 'palisade lease renew'
          quota xyzzy                  | expected one of list, remove, set
          get a -w json                | '--output FORMAT'
          --cacert ca.crt get a        | '--tls-ca FILE'
          get a --user=root:secret     | option '--user'; you may mean '--login FILE'; see
          get a --prefx                | '--prefix'
          watch a --rev 3              | '--from REVISION'
          status --rev 3               | unknown option '--rev'; see
          put a -x                     | put -- before arguments
          lock job ls -l               | put -- before a command
          lock job sort -o sorted      | put -- before a command
          lock job --tll 5s ls         | '--ttl TIME'
          """)
  @Tag("long")
  void aMistakeNamesWhatWasMeant(String line, String hint) {
    Run run = Run.in(Path.of("target")).palisade(line.split(" ", -1));
    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(hint).hasLineCount(1);
  }

  @Test
  void everySuggestedCommandExists() {
    CommandLine root = Run.allCommands();
    for (String command : UsageHints.COMMANDS.values()) {
      assertThat(root.parseArgs((command + " --help").split(" ", -1)).asCommandLineList())
          .as(command)
          .allMatch(each -> each.getUnmatchedArguments().isEmpty());
    }
  }
}
