package dev.palisade.harness.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterShape;
import dev.palisade.harness.cluster.Life;
import dev.palisade.harness.fault.FlawedStore.Flaw;
import dev.palisade.harness.net.NetKind;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(180)
class ForcedFailoverTest {
  private static final Duration PATIENT = Duration.ofSeconds(60);

  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @EnumSource
  void aCorrectStoreIsVerifiedWithItsSuccessor(LeaderFault kind) throws IOException {
    CheckResult result = force(kind, 3, Flaw.NONE, PATIENT);

    assertThat(result.outcome()).as(result.summary()).isEqualTo(Outcome.VERIFIED);
    assertThat(result.summary())
        .contains(
            "the leader n1 was " + kind.participle(),
            "n2 acknowledged a write",
            "token was refused");
  }

  @ParameterizedTest
  @CsvSource({
    "CUT, LEADER_GOES_ON, but acknowledged",
    "PAUSE, LEADER_RETURNS_STALE, n1 answered a read without a write",
    "KILL, SUCCESSOR_IGNORES_TOKENS, n2 accepted the old leader",
    "KILL, LEADER_IGNORES_TOKENS, n1 accepted the old leader"
  })
  void eachFlawIsAViolation(LeaderFault kind, Flaw flaw, String finding) throws IOException {
    CheckResult result = force(kind, 3, flaw, PATIENT);

    assertThat(result.outcome()).isEqualTo(Outcome.VIOLATION);
    assertThat(result.summary()).contains(finding);
    assertThat(result.moment()).isPositive();
  }

  @Test
  void withoutASuccessorItIsUndecidedAndSaysWhy() throws IOException {
    CheckResult result = force(LeaderFault.CUT, 3, Flaw.ELECTS_NOBODY, Duration.ZERO);

    assertThat(result.outcome()).isEqualTo(Outcome.UNDECIDED);
    assertThat(result.summary())
        .startsWith("the leader n1 was cut off, but no successor acknowledged a write within");
  }

  @Test
  void aLeaderThatAnotherProgramResumesIsNotBlamedForItsAnswers() throws IOException {
    FlawedStore store = new FlawedStore(Flaw.LEADER_GOES_ON);
    try (Cluster cluster = start(store, 3);
        Nemesis nemesis =
            Nemesis.start(cluster, plan("none"), noTime(), folder.resolve("faults.jsonl"))) {
      store.sufferFrom(nemesis);
      store.beforeEachGrant(() -> cluster.resume(1));

      CheckResult result =
          new Failover(LeaderFault.PAUSE, cluster, store, nemesis, PATIENT).force();

      assertThat(result.outcome()).as(result.summary()).isEqualTo(Outcome.UNDECIDED);
      assertThat(result.summary()).startsWith("another program resumed the leader");
    }
  }

  @ParameterizedTest
  @CsvSource({"CUT, 2", "PAUSE, 2", "KILL, 1"})
  void itDemandsNoSuccessorOfTooFewNodes(LeaderFault kind, int nodes) throws IOException {
    CheckResult result = force(kind, nodes, Flaw.ELECTS_NOBODY, PATIENT);

    assertThat(result.outcome()).as(result.summary()).isEqualTo(Outcome.VERIFIED);
    assertThat(result.summary()).contains("no majority without it", "token was refused");
  }

  @Test
  void onlyFaultsThatCanReplaceALeaderForceAFailover() {
    assertThat(LeaderFault.of(plan("process,partition")))
        .containsExactly(LeaderFault.CUT, LeaderFault.PAUSE, LeaderFault.KILL);
    assertThat(LeaderFault.of(plan("partition-one"))).containsExactly(LeaderFault.CUT);
    assertThat(LeaderFault.of(plan("partition-bridge,kill-all,network"))).isEmpty();
  }

  @Test
  void aNemesisInjectsEachNamedFaultEvenAfterItsTime() throws Exception {
    FlawedStore store = new FlawedStore(Flaw.NONE);
    List<String> named = List.of("partition-bridge", "partition-chain", "kill-all");
    try (Cluster cluster = start(store, 3);
        Nemesis nemesis =
            Nemesis.start(
                cluster,
                plan(String.join(",", named)),
                noTime(),
                folder.resolve("faults.jsonl"),
                new Nemesis.Demands(named, store))) {
      nemesis.awaitEnd();

      assertThat(nemesis.counts()).containsOnlyKeys(named);
    }
  }

  private CheckResult force(LeaderFault kind, int nodes, Flaw flaw, Duration patience)
      throws IOException {
    FlawedStore store = new FlawedStore(flaw);
    try (Cluster cluster = start(store, nodes);
        Nemesis nemesis =
            Nemesis.start(cluster, plan("none"), noTime(), folder.resolve("faults.jsonl"))) {
      store.sufferFrom(nemesis);
      CheckResult result = new Failover(kind, cluster, store, nemesis, patience).force();
      assertThat(nemesis.counts()).containsOnlyKeys(kind.fault().name());
      assertThat(nemesis.activeNow()).isEmpty();
      assertThat(cluster.life(1)).isEqualTo(Life.UP);
      return result;
    }
  }

  private Cluster start(FlawedStore store, int nodes) {
    return Cluster.start(store, new ClusterShape(nodes, NetKind.PROXY, folder, Set.of(), 1));
  }

  private static Nemesis.Timing noTime() {
    return new Nemesis.Timing(System.nanoTime(), Duration.ZERO, 1);
  }

  private static FaultPlan plan(String names) {
    return FaultPlan.of(names, new Environment(NetKind.PROXY, 3));
  }
}
