package dev.palisade.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.sim.Runs;
import dev.palisade.sim.Scenario;
import dev.palisade.sim.world.Pins;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An oracle detects each mutant. A build runs one mutant for each module; {@code -Dmutants=all}
 * runs them all. Each names a seed that reveals it; if that seed no longer does, because the
 * sources have changed, the test tries seeds from 1 on.
 */
@Execution(ExecutionMode.CONCURRENT)
class MutantsTest {
  private static final long MOST_SEEDS = 3_000;

  /** All of them, or the one with the lowest seed for each module. */
  static Collection<Mutant> chosen() {
    if (System.getProperty("mutants", "").equals("all")) {
      return Mutant.all();
    }
    TreeMap<String, Mutant> byModule = new TreeMap<>();
    for (Mutant mutant : Mutant.all()) {
      if (mutant.seed() > 0) {
        byModule.merge(
            moduleOf(mutant.edits().getFirst().file()),
            mutant,
            (one, other) -> other.seed() < one.seed() ? other : one);
      }
    }
    return byModule.values();
  }

  /** For example {@code raft} or {@code kv/edge}. */
  private static String moduleOf(String file) {
    return file.replaceFirst("dev/palisade/((?:kv/)?\\w+)/.*", "$1");
  }

  @ParameterizedTest
  @MethodSource("chosen")
  @Tag("long")
  void isSeen(Mutant mutant) {
    assumeTrue(
        mutant.seed() > 0,
        "no known seed reveals it since the simulation has changed; run palisade sim mutants"
            + " --only "
            + mutant.name());
    Function<String, String> probe = MutantHunt.probe(mutant);
    List<Long> seeds = new ArrayList<>(List.of(mutant.seed()));
    for (long seed = 1; seed <= MOST_SEEDS; seed++) {
      seeds.add(seed);
    }
    for (long seed : seeds) {
      String oracle = probe.apply(Probe.ORACLE + seed);
      if (!oracle.isEmpty()) {
        Scenario scenario = mutant.scenario(seed, Pins.NONE);
        assertThat(Runs.of(scenario).violation())
            .as("the original: %s", scenario.replayCommand())
            .isNull();
        System.out.printf(
            "mutant %s is detected by %s with seed %d and %s%n",
            mutant.name(), oracle, seed, scenario.settings());
        return;
      }
    }
    throw new AssertionError(
        mutant.name() + " is not seen with seeds 1 to " + MOST_SEEDS + "; " + mutant.mechanism());
  }

  @Test
  void aMutantIsNamedByWhatIsWrongAndTellsWhatIsRight() {
    assertThat(Mutant.all()).hasSizeGreaterThan(35);
    for (Mutant mutant : Mutant.all()) {
      assertThat(mutant.name()).matches("[a-z-]+");
      assertThat(mutant.mechanism()).endsWith(".");
      assertThat(mutant.sources()).isNotEmpty();
    }
  }

  @Test
  @Tag("slow")
  void aSeedThatShowsAMutantShrinksToAFewFaults() {
    Mutant mutant =
        Mutant.all().stream()
            .filter(each -> each.name().equals("acknowledge-before-fsync"))
            .findFirst()
            .orElseThrow();
    Function<String, String> probe = MutantHunt.probe(mutant);
    long seed = new MutantHunt(1, 1_000).hunt(mutant).seeds();
    List<String> lines = probe.apply(Probe.SHRINK + seed).lines().toList();
    assertThat(lines).hasSizeBetween(2, 4);
    assertThat(lines.getFirst()).startsWith("#");
    assertThat(lines.getLast()).matches("[A-Z_]+: .+");
    assertThat(probe.apply(Probe.TRACE + seed)).contains("FAULT #").contains("VIOLATION of");
  }

  @Test
  @Tag("long")
  void aMutantRunsWithTheSettingsThatItNames() {
    Mutant mutant =
        Mutant.parse(
            "none",
            """
        # Changes nothing.
        profile calm
        set defaults,pace-millis=7,detectors=0
        in dev/palisade/sim/world/Rng.java
        <<<<
        public final class
        ====
        public class
        >>>>
        """);
    String trace = MutantHunt.probe(mutant, Pins.parse("pace-millis=9")).apply(Probe.TRACE + 1);
    assertThat(trace.lines().findFirst().orElseThrow())
        .endsWith("settings: defaults,pace-millis=9,detectors=0");
  }
}
