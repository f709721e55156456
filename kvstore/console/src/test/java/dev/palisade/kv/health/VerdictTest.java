package dev.palisade.kv.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.health.ClusterStatus.Unanswered;
import dev.palisade.kv.health.Verdict.Level;
import dev.palisade.proto.kv.StatusResponse;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VerdictTest {
  private final StatusResponse.Builder one = node(1).setRole("leader");
  private final StatusResponse.Builder two = node(2);
  private final StatusResponse.Builder three = node(3);

  @Test
  void aNodeThatAnswersAtTwoAddressesCountsOnce() {
    assertThat(Verdict.of(answering(three, one, two, one)))
        .isEqualTo(
            new Verdict(
                Level.GOOD,
                new Finding(
                    "All is well", "Node 1 leads term 7. All 3 nodes answer; 1 of them may fail."),
                List.of()));
  }

  @Test
  void allIsNotWellBeforeEveryMemberHasAnswered() {
    assertThat(answering(one, two).unasked()).containsExactly("host:3");
    assertThat(Verdict.of(answering(one, two)).level()).isEqualTo(Level.WARN);
  }

  @Test
  void everyWarningIsAFindingAndACauseComesBeforeItsSymptom() {
    for (StatusResponse.Builder node : List.of(one, two, three)) {
      node.getHeadroomBuilder().addSaturationsBuilder().setResource("cpu").setUsed(1);
    }
    one.getObservedBuilder()
        .addFailuresBuilder()
        .setKind("down")
        .setNode(3)
        .setSentence("n3 is silent: look");
    one.getObservedBuilder()
        .addFailuresBuilder()
        .setKind("disk")
        .setNode(2)
        .setSentence("n2 has a slow disk: look");
    one.getBackupBuilder().setProblem("/backup/n1 is full");
    two.getObservedBuilder().setProcessorWaitMicros(8_000);
    two.getHeadroomBuilder().addLimitsBuilder().setName("leases").setUsed(9).setLimit(10);
    three.addChecksBuilder().setName("intact").setDetail("the disk lost data");

    Verdict verdict = Verdict.of(answering(one, two, three));

    assertThat(verdict.headline().title()).isEqualTo("Node 2 has a slow disk");
    assertThat(verdict.others())
        .extracting(Finding::title)
        .containsExactly(
            "Node 3 is silent",
            "Node 3 is not ready",
            "The backup needs attention",
            "A limit is nearly reached",
            "The processors are too busy",
            "The load is too high to lose a node");
    assertThat(verdict.others().get(2).detail())
        .startsWith("Node 1 cannot continue the backup: /backup/n1 is full.");
    assertThat(Verdict.of(answering(three, two, one))).isEqualTo(verdict);
  }

  @Test
  void aNodeWithAnotherHistoryComesBeforeTheAdviceToRestartIt() {
    one.getObservedBuilder()
        .addFailuresBuilder()
        .setKind("work")
        .setNode(3)
        .setSentence("n3 answers, but does no work: restart it");
    Finding noWork = Verdict.of(answering(one, two, three)).headline();
    three.addChecksBuilder().setName("intact").setDetail("choose one history");

    Verdict verdict = Verdict.of(answering(one, two, three));

    assertThat(noWork.title()).isEqualTo("Node 3 answers, but does no work");
    assertThat(verdict.headline().detail()).contains("choose one history");
    assertThat(verdict.others()).containsExactly(noWork);
  }

  @Test
  void aFrozenNodeGetsOtherAdviceThanOneThatEnded() {
    hears(one, 3, 12_000);

    assertThat(headline(new Unanswered("host:3", true), one, two).detail())
        .startsWith("For 12 s. The cluster still works")
        .contains("frozen");
    assertThat(headline(new Unanswered("host:3", false), one, two).detail())
        .endsWith("start it again.");
  }

  @Test
  void whoReachesOnlyAFollowerIsNotToldThatTheClusterIsDown() {
    hears(two, 1, 50);
    hears(two, 3, 50);

    Verdict verdict = Verdict.of(answering(two));

    assertThat(verdict.level()).isEqualTo(Level.WARN);
    assertThat(verdict.headline().detail()).contains("the network from here");
  }

  @Test
  void anEndpointOfNoMemberIsNamed() {
    assertThat(headline(new Unanswered("old:4", false), one, two, three).title())
        .isEqualTo("Endpoint old:4 does not answer");
  }

  @Test
  void nodesThatWaitForAFounderNameItAndBlameNoNetwork() {
    one.setRole("follower");
    for (StatusResponse.Builder node : List.of(one, two)) {
      node.clearLeader().addChecksBuilder().setName("founding").setDetail("waiting for n3");
      node.getObservedBuilder()
          .addFailuresBuilder()
          .setKind("network")
          .setNode(node.getNode())
          .setSentence("it has a bad network: look");
    }
    three.clearLeader();

    assertThat(Verdict.of(answering(one, two)))
        .isEqualTo(
            new Verdict(
                Level.BAD,
                new Finding("The nodes have not formed a cluster yet", "Waiting for node 3."),
                List.of()));
    assertThat(Verdict.of(answering(one, two, three)).headline().title())
        .isEqualTo("Electing a leader");
  }

  @Test
  void withoutALeaderItSaysWhetherAMajorityRuns() {
    two.clearLeader();
    three.clearLeader();

    assertThat(Verdict.of(answering(two, three)).headline().title()).isEqualTo("Electing a leader");
    assertThat(Verdict.of(answering(two)).headline().detail())
        .startsWith("Node 1, node 3 do not answer, and 2 of 3 voters are needed. Start them again");
    assertThat(Verdict.of(answering()).level()).isEqualTo(Level.BAD);
  }

  private static Finding headline(Unanswered silent, StatusResponse.Builder... nodes) {
    return Verdict.of(new ClusterStatus(answering(nodes).nodes(), List.of(silent))).headline();
  }

  private static ClusterStatus answering(StatusResponse.Builder... nodes) {
    return new ClusterStatus(
        Stream.of(nodes).map(StatusResponse.Builder::build).toList(), List.of());
  }

  private static void hears(StatusResponse.Builder node, int from, long agoMillis) {
    node.getObservedBuilder()
        .addLinksBuilder()
        .setFrom(from)
        .setTo(node.getNode())
        .setSilentMillis(agoMillis);
  }

  private static StatusResponse.Builder node(int id) {
    StatusResponse.Builder node =
        StatusResponse.newBuilder()
            .setNode(id)
            .setRole("follower")
            .setTerm(7)
            .setLeader(1)
            .setUptimeMillis(60_000);
    for (int member = 1; member <= 3; member++) {
      node.addMembersBuilder().setNode(member).setVoter(true).setClientEndpoint("host:" + member);
    }
    return node;
  }
}
