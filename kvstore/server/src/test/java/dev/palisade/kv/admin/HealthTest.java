package dev.palisade.kv.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.LogFlag;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.jobs.LoopFigures;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HealthTest {
  private final SampleNode node = new SampleNode();

  @Test
  void aNodeWhoseCertificateOthersRefuseIsNotReady() {
    HealthCheck expired = new HealthCheck("certificate", false, "expired");
    node.certificate = Optional.of(expired);

    assertThat(Health.ready(node.readings())).contains(expired);
  }

  @Test
  void aNodeThatKnowsTheLeaderAndHasEverythingIsReady() {
    assertThat(failures(Health.ready(node.readings()))).isEmpty();
  }

  @Test
  void aNodeWithoutALeaderIsAliveAndNotReady() {
    node.leader = null;
    assertThat(failures(Health.ready(node.readings())))
        .singleElement()
        .satisfies(check -> assertThat(check.name()).isEqualTo("leader"));
    assertThat(failures(Health.alive(node.readings()))).isEmpty();
  }

  @Test
  void aNodeThatIsFarBehindSaysHowFar() {
    node.appliedIndex = 1_000_000 - Health.MOST_BEHIND;
    assertThat(failures(Health.ready(node.readings()))).isEmpty();
    node.appliedIndex--;
    assertThat(failures(Health.ready(node.readings())))
        .singleElement()
        .satisfies(check -> assertThat(check.detail()).contains("10,001 behind"));
  }

  @Test
  void aNodeThatRepairsItselfIsNotReady() {
    node.isRepairing = true;
    assertThat(failures(Health.ready(node.readings())))
        .extracting(HealthCheck::name)
        .containsExactly("intact");
  }

  @Test
  void aNodeWithAnotherHistoryNamesTheRecovery() {
    node.flags = Set.of(LogFlag.DIVERGED);
    assertThat(failures(Health.ready(node.readings())))
        .singleElement()
        .satisfies(check -> assertThat(check.detail()).contains("palisade recover"));
  }

  @Test
  void aNewNodeThatAVoterCannotDialIsNotReady() {
    node.awaitedPeers = List.of(new NodeId(3));
    assertThat(failures(Health.ready(node.readings())))
        .singleElement()
        .satisfies(check -> assertThat(check.detail()).contains("n3"));
  }

  @Test
  void aThreadThatNeverWaitsForTheDiskIsDeadAfterALongTurn() {
    node.replicaLoop = new LoopFigures("replica", true, Health.LONGEST_TURN_NANOS + 1, 0);
    assertThat(failures(Health.alive(node.readings())))
        .extracting(HealthCheck::name)
        .containsExactly("thread-replica");
  }

  @Test
  void aNodeWithAStalledDiskIsAlive() {
    node.logLoop = new LoopFigures("log-writer", true, 60_000_000_000L, 0);
    assertThat(failures(Health.alive(node.readings()))).isEmpty();
  }

  @Test
  void aThreadThatHasEndedIsDead() {
    node.logLoop = new LoopFigures("log-writer", false, 0, 0);
    assertThat(failures(Health.alive(node.readings())))
        .extracting(HealthCheck::name)
        .containsExactly("thread-log-writer");
  }

  private static List<HealthCheck> failures(List<HealthCheck> checks) {
    return checks.stream().filter(check -> !check.passed()).toList();
  }
}
