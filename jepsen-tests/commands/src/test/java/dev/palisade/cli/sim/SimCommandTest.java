package dev.palisade.cli.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimCommandTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  @Tag("slow")
  void aCleanCampaignTellsWhatItDid() {
    assertThat(palisade("sim", "run", "--seeds", "5", "--from", "7")).isEqualTo(ExitCode.OK);
    assertThat(text(out))
        .contains("5 of profile everything", "times real time", "network faults", "violations");
    assertThat(err.size()).as("no progress outside of a terminal").isZero();
  }

  @Test
  @Tag("slow")
  void aCampaignAsJsonIsOneObject() {
    assertThat(palisade("sim", "run", "--seeds", "2", "--profile", "calm", "--json")).isZero();
    assertThat(text(out))
        .startsWith("{\"profile\": \"calm\", \"seeds\": 2, \"violations\": 0")
        .contains("\"failures\": []");
  }

  @Test
  @Tag("slow")
  void aSeedIsReplayedWithItsTrace() {
    assertThat(palisade("sim", "replay", "--seed", "3")).isZero();
    assertThat(text(out)).startsWith("seed 3: clean after ");
    out.reset();
    assertThat(palisade("sim", "replay", "--seed", "3", "--trace")).isZero();
    assertThat(text(out)).contains("n1 starts", "is LEADER of term", "→", "all faults end");
  }

  @Test
  @Tag("slow")
  void aMutantIsCaughtReplayedAndShrunk() {
    String name = "acknowledge-before-fsync";
    assertThat(palisade("sim", "mutants", "--only", name, "--json")).isEqualTo(ExitCode.OK);
    assertThat(text(out))
        .startsWith("[{\"name\": \"acknowledge-before-fsync\", \"mechanism\": \"")
        .contains("\"caught\": true", "\"oracle\": \"", "\"seeds\": ");
    String seeds = text(out).replaceAll("(?s).*\"seeds\": ([0-9]+).*", "$1");
    out.reset();
    assertThat(palisade("sim", "replay", "--seed", seeds, "--mutant", name, "--json"))
        .isEqualTo(ExitCode.VIOLATION);
    assertThat(text(out)).contains("\"mutant\": \"" + name, "\"caught\": true");
    out.reset();
    assertThat(palisade("sim", "shrink", "--seed", seeds, "--mutant", name))
        .isEqualTo(ExitCode.VIOLATION);
    assertThat(text(out)).startsWith("#").contains(" s: ");
    assertThat(text(out).lines().count()).as("a few faults and what they break").isLessThan(5);
  }

  @Test
  @Tag("slow")
  void aSeedThatBreaksNothingCannotBeShrunk() {
    assertThat(palisade("sim", "shrink", "--seed", "3")).isEqualTo(ExitCode.USAGE);
    assertThat(text(err)).contains("seed 3 does not fail");
  }

  @Test
  void aMistakenNameIsRefusedWithThoseThatThereAre() {
    assertThat(palisade("sim", "run", "--profile", "wild")).isEqualTo(ExitCode.USAGE);
    assertThat(text(err)).contains("invalid profile 'wild'; expected", "everything");
    err.reset();
    assertThat(palisade("sim", "mutants", "--only", "none")).isEqualTo(ExitCode.USAGE);
    assertThat(text(err)).contains("unknown mutant 'none'", "pre-vote-off");
    err.reset();
    assertThat(palisade("sim", "run", "--seeds", "0")).isEqualTo(ExitCode.USAGE);
    assertThat(text(err)).contains("--seeds is 0; expected at least 1");
    err.reset();
    assertThat(palisade("sim")).isEqualTo(ExitCode.USAGE);
    assertThat(text(err)).contains("mutants, replay, run, shrink or storm");
  }

  /** Fixed timeouts are too short for machines with busy processors. */
  @Test
  @Tag("long")
  void aFailurePrintsTheCommandThatRepeatsItWithItsSettings() {
    String run = "sim run --profile starved --from 3 --seeds 1 --set max-election-timeout-millis=0";
    assertThat(palisade(run.split(" "))).isEqualTo(ExitCode.VIOLATION);
    assertThat(text(out)).contains("1 with max-election-timeout-millis=0");
    String failure = text(out).substring(text(out).indexOf("seed 3: "));
    String replay = failure.replaceAll("(?s).*see it with: palisade (.*) --trace.*", "$1");
    out.reset();
    assertThat(palisade(replay.split(" "))).isEqualTo(ExitCode.VIOLATION);
    assertThat(text(out)).isEqualTo(failure);
    out.reset();
    assertThat(palisade((replay + " --set defaults").split(" "))).isEqualTo(ExitCode.OK);
    assertThat(text(out).lines()).contains("  settings: defaults");
  }

  @Test
  void aCampaignWithoutARunIsUndecided() {
    assertThat(palisade("sim", "run", "--minutes", "0")).isEqualTo(ExitCode.UNDECIDED);
    assertThat(palisade("sim", "detect", "--minutes", "0")).isEqualTo(ExitCode.UNDECIDED);
    assertThat(text(err)).contains("before the first run");
  }

  @Test
  void aMistakenSettingIsRefused() {
    assertThat(palisade("sim", "run", "--set", "pace=0")).isEqualTo(ExitCode.USAGE);
    assertThat(palisade("sim", "replay", "--seed", "1", "--set", "pace-millis=21"))
        .isEqualTo(ExitCode.USAGE);
    assertThat(palisade("sim", "shrink", "--seed", "1", "--set", "detectors"))
        .isEqualTo(ExitCode.USAGE);
    assertThat(text(err))
        .contains(
            "unknown setting 'pace'; expected one of pace-millis",
            "invalid value '21' of pace-millis; expected 0 to 20",
            "invalid setting 'detectors'; expected NAME=VALUE");
  }

  private int palisade(String... arguments) {
    return Palisade.run(
        new CommandEnvironment(
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of(),
            Path.of("").toAbsolutePath()),
        arguments);
  }

  private static String text(ByteArrayOutputStream bytes) {
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
