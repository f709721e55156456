package dev.palisade.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.Continuation;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class KeepRevisionsTest {
  @Test
  void theOptionsChooseHowRevisionsContinue() {
    assertThat(parse()).isEqualTo(Continuation.NEW_EPOCH);
    assertThat(parse("--revision-jump=small")).isEqualTo(Continuation.SMALL_JUMP);
    assertThat(parse("--revision-jump=large")).isEqualTo(Continuation.LARGE_JUMP);
    assertThat(parse("--keep-revisions")).isEqualTo(Continuation.KEPT_REVISIONS);
  }

  @Test
  void anUnknownJumpOrAContradictionIsRefused() {
    assertThatThrownBy(() -> parse("--revision-jump=7")).hasMessageContaining("small or large");
    assertThatThrownBy(() -> parse("--revision-jump=small", "--keep-revisions"))
        .hasMessageContaining("not both");
  }

  private static Continuation parse(String... arguments) {
    return CommandLine.populateCommand(new KeepRevisions(), arguments).continuation();
  }
}
