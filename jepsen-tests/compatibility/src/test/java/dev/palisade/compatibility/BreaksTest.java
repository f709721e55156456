package dev.palisade.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** No break is accepted unless the changelog tells users what to do about it. */
class BreaksTest {
  @Test
  void everyBreakHasItsStepInTheChangelog() throws IOException {
    assertThat(Breaks.read().stepsMissingIn(Files.readString(Path.of("../../CHANGELOG.md"))))
        .as("steps of %s that no section \"Breaking\" of the changelog has", Breaks.FILE)
        .isEmpty();
  }

  @Test
  void aStepInAnotherSectionDoesNotCount() {
    Breaks breaks = Breaks.parse(List.of("== add --force", "java: a", "== reissue", "java: b"));

    assertThat(breaks.stepsMissingIn("### Breaking\n\n- So add --force.\n### Fixed\n\n- reissue"))
        .containsExactly("reissue");
  }

  @Test
  void aBreakWithoutAStepIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Breaks.parse(List.of("java: a")))
        .withMessageContaining("below == STEP");
  }
}
