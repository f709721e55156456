package dev.palisade.compatibility.programs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The record has the value that a command gets, wherever its source states it. */
class DefaultFactsTest {
  @Command(name = "run")
  static final class Before {
    @Option(names = "--declared", defaultValue = "1")
    int declared = 9;

    @Option(names = "--initial")
    int initial = 2;

    @Option(names = "--moved")
    int moved = 3;
  }

  @Command(name = "run")
  static final class After {
    @Option(names = "--declared")
    int declared = 9;

    @Option(names = "--initial", description = "Default: 2.")
    int initial = 20;

    @Option(names = "--moved", defaultValue = "3")
    int moved;

    @Option(names = "--new")
    int added = 4;
  }

  @Test
  void onlyAChangedValueIsABreak() throws Exception {
    assertThat(of(new Before()).breaksIn(of(new After())))
        .containsExactly(
            "lost: run --declared: defaults to 1", "lost: run --initial: defaults to 2");
  }

  private static Facts of(Object command) throws Exception {
    return DefaultFacts.ofFlags(new CommandLine(command));
  }
}
