package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs seeds that no earlier commit has run. {@code -Dsim.commit.from} names another first one. */
class CommitSeedsTest {
  private static final int SEEDS = Integer.getInteger("sim.commit.seeds", 0);

  /** A seed of endurance takes as long as hundreds of others. */
  @ParameterizedTest
  @Tag("slow")
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ENDURANCE")
  void nothingBreaksWithTheSeedsOfThisCommit(Profile profile) throws Exception {
    Assumptions.assumeTrue(SEEDS > 0, "needs -Dsim.commit.seeds=N, which -Pfull sets");
    long from = Long.getLong("sim.commit.from", CommitSeed.of(Path.of("../..")));
    int seeds =
        switch (profile) {
          case EVERYTHING -> SEEDS;
          case GRAY, STORM -> Math.ceilDiv(SEEDS, 100);
          default -> Math.ceilDiv(SEEDS, 20);
        };
    System.out.printf("palisade sim run --profile %s --from %s --seeds %s%n", profile, from, seeds);
    Campaign campaign = new Campaign(profile);

    campaign.run(from, from + seeds, Runtime.getRuntime().availableProcessors(), () -> false);

    Runs.assertClean(campaign);
    assertThat(campaign.totals().seeds()).isEqualTo(seeds);
  }

  @Test
  void theSeedFollowsTheChangelogWithoutARepository(@TempDir Path sources) throws Exception {
    Files.writeString(sources.resolve("CHANGELOG.md"), "0.1.0");
    long first = CommitSeed.of(sources);
    assertThat(CommitSeed.of(sources)).isEqualTo(first);
    Files.writeString(sources.resolve("CHANGELOG.md"), "0.2.0");
    assertThat(CommitSeed.of(sources)).isNotEqualTo(first);
  }

  @Test
  void theSeedFollowsTheCommit(@TempDir Path checkout) throws Exception {
    Assumptions.assumeTrue(
        CommitSeed.head(Path.of("../..")).isPresent(), "needs git and a checkout");
    Files.writeString(checkout.resolve("CHANGELOG.md"), "0.1.0");
    Files.createDirectories(checkout.resolve(".git/objects"));
    Files.createDirectories(checkout.resolve(".git/refs"));
    Files.writeString(checkout.resolve(".git/HEAD"), "a".repeat(40));
    long first = CommitSeed.of(checkout);
    assertThat(CommitSeed.of(checkout)).isEqualTo(first);
    Files.writeString(checkout.resolve(".git/HEAD"), "b".repeat(40));
    assertThat(CommitSeed.of(checkout)).isNotEqualTo(first);
  }
}
