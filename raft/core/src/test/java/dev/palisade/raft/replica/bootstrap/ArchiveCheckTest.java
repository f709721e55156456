package dev.palisade.raft.replica.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveCheckTest {
  private static final ArchiveCheck.Target TARGET =
      new ArchiveCheck.Target() {
        @Override
        public List<String> archives() {
          return List.of("own", "empty", "foreign");
        }

        @Override
        public ArchiveCheck.Description describe(String archive) {
          return new ArchiveCheck.Description("times", !archive.equals("foreign"));
        }
      };

  @ParameterizedTest
  @ValueSource(strings = {"", "own", "own@empty", "gone@foreign", "@", "own@foreign@foreign"})
  void foundersListAllArchivesAndOfferOnlyThoseOfTheirMembers(String chosen) {
    ArchiveCheck check = new ArchiveCheck(TARGET, chosen);

    assertThat(check.instead(0)).isEqualTo(new Decision.Wait());
    assertThat(check.obstacle())
        .contains(
            "foreign (times); empty (times) with restore-from=empty@foreign; own (times) with restore-from=own@foreign.")
        .doesNotContain("restore-from=foreign");
  }

  @Test
  void aChoiceThatNamesTheNewestArchiveRestores() {
    assertThat(new ArchiveCheck(TARGET, "own@foreign").instead(0))
        .isEqualTo(new Decision.Restore("own"));
    assertThat(new ArchiveCheck(TARGET, "foreign").instead(0))
        .isEqualTo(new Decision.Restore("foreign"));
  }
}
