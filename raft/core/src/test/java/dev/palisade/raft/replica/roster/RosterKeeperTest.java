package dev.palisade.raft.replica.roster;

import static dev.palisade.raft.replica.roster.Keepers.ofVoters;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.HardState;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.core.Heartbeats;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.log.FaultDisk;
import dev.palisade.raft.log.Loss;
import dev.palisade.raft.log.PowerLost;
import dev.palisade.raft.log.RosterFile;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every first start succeeds, and a node with an empty folder stops if a peer knows its id. */
class RosterKeeperTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final HardState USED_LOG = new HardState(3, null);
  private static final Message PRE_VOTE = new Message.PreVote(1, EntryId.ZERO);

  /** Enough for questions and answers, and far less than the wait for missing peers. */
  private static final long MOMENT = 200;

  private static final long LONG = 10_000;

  private final Keepers nodes = new Keepers(1, 2, 3);

  @Test
  void aSingleNodeBeginsBeforeItsFirstTurn() throws IOException {
    Keepers single = new Keepers(1);
    single.start(1);
    assertThat(single.takingPart()).containsExactly(1);
  }

  @Test
  void nodesBeginAtOnceWhenAllHaveAnswered() throws IOException {
    nodes.start(1, 2, 3);
    nodes.runMillis(MOMENT);
    assertThat(nodes.takingPart()).containsExactly(1, 2, 3);
  }

  @Test
  void twoOfThreeWaitForTheThirdAndNameIt() throws IOException {
    run(1, 2);
    assertThat(nodes.takingPart()).isEmpty();
    assertThat(nodes.keeper(1).obstacle())
        .startsWith("waiting for n3:")
        .contains("Start every founder");

    nodes.start(3);
    nodes.runMillis(MOMENT);
    assertThat(nodes.takingPart()).containsExactly(1, 2, 3);
    assertThat(nodes.keeper(1).obstacle()).isNull();
  }

  @Test
  void twoEmptyNodesDoNotHideTheDataOfAThirdThatIsDown() throws IOException {
    run(1, 2, 3);
    nodes.stop(3);
    nodes.wipe(1, 2);
    run(1, 2);
    assertThat(nodes.takingPart()).isEmpty();
    run(3);
    assertThat(nodes.refused()).containsExactly(1, 2);
  }

  @Test
  void anOldAnswerNoLongerSaysThatAFounderIsEmpty() throws IOException {
    run(1, 2);
    nodes.stop(2);
    nodes.runMillis(LONG);
    run(3);
    assertThat(nodes.takingPart()).isEmpty();
  }

  @Test
  void twoEmptyNodesDoNotOutvoteARestoredOne() throws IOException {
    nodes.startWithLog(1, USED_LOG);
    run(2, 3);
    assertThat(nodes.takingPart()).containsExactly(1);
    assertThat(nodes.keeper(2).obstacle())
        .startsWith("n1 has data, but a majority of the nodes is empty");

    nodes.startWithLog(2, USED_LOG);
    nodes.runMillis(MOMENT);
    assertThat(nodes.takingPart()).containsExactly(1, 2, 3);
  }

  @Test
  void twoGoOnAtTheLevelOfAllIfTheThirdDiesAfterOneAnswer() throws IOException {
    nodes.install(3, 15);
    foundWithoutTheThird();
    assertThat(nodes.takingPart()).containsExactly(1, 2);

    run(1, 2);
    assertThat(List.of(nodes.foundingLevel(1), nodes.foundingLevel(2))).containsOnly(15);
  }

  @Test
  void twoGoOnIfTheOnlyFounderThatHeardAllDiesAfterItToldOne() throws IOException {
    nodes.cut(1, 2);
    nodes.cut(2, 1);
    nodes.start(1, 2, 3);
    nodes.runMillis(20);
    nodes.cut(3, 1);
    nodes.runMillis(LONG);
    assertThat(nodes.takingPart()).containsExactly(2, 3);

    nodes.stop(3);
    nodes.heal();
    nodes.runMillis(LONG);

    assertThat(nodes.takingPart()).containsExactly(1, 2);
    assertThat(nodes.foundingLevel(1)).isEqualTo(FeatureLevel.newest());
  }

  @Test
  void aLateFounderEntersARunningMajorityAndNoMinority() throws IOException {
    foundWithoutTheThird();
    nodes.stop(1);
    run(3);
    assertThat(nodes.takingPart()).containsExactly(2);
    run(1);
    assertThat(nodes.takingPart()).containsExactly(1, 2, 3);
    assertThat(nodes.foundingLevel(3)).isEqualTo(FeatureLevel.newest());
  }

  @Test
  void aLateFounderOfFiveNeedsThreeOthers() throws IOException {
    nodes.change(ofVoters(1, 2, 3, 4, 5));
    nodes.startWithLog(1, USED_LOG);
    nodes.startWithLog(2, USED_LOG);
    run(5);
    assertThat(nodes.takingPart()).containsExactly(1, 2);
    nodes.startWithLog(3, USED_LOG);
    nodes.runMillis(LONG);
    assertThat(nodes.takingPart()).containsExactly(1, 2, 3, 5);
  }

  @Test
  void foundersThatABootstrapHasPreparedNeedOnlyAMajority() throws IOException {
    RosterFile.prepare(nodes.disk(1), 15);
    RosterFile.prepare(nodes.disk(2), 15);
    run(1, 2);
    assertThat(nodes.takingPart()).containsExactly(1, 2);
    assertThat(nodes.foundingLevel(1)).isEqualTo(15);
  }

  @Test
  void aNodeJoinsThoughItsSettingsNameMostlyFormerMembers() throws IOException {
    run(1, 2, 3);
    nodes.startWithSettings(4, ofVoters(3, 8, 9));
    nodes.change(ofVoters(1, 2, 3, 4));
    nodes.runMillis(LONG);
    assertThat(nodes.takingPart()).containsExactly(1, 2, 3, 4);
  }

  @Test
  void aSpareThatWasNeverAddedMayStartEmptyAgain() throws IOException {
    run(1, 2, 3, 4);
    nodes.wipe(4);
    run(4);
    assertThat(nodes.takingPart()).containsExactly(1, 2, 3, 4);
  }

  @Test
  void aFirstStartSurvivesAPowerLossAtEveryOperation() throws IOException {
    run(1, 2, 3);
    for (int operation = 1; operation <= nodes.disk(2).operations(); operation++) {
      for (Loss loss : List.of(Loss.everything(), Loss.nothing(), Loss.random(operation))) {
        Keepers crashing = new Keepers(1, 2, 3);
        crashing.disk(2).losePowerAt(operation);
        crashing.start(1, 3);
        assertThatThrownBy(
                () -> {
                  crashing.start(2);
                  crashing.runMillis(LONG);
                })
            .isInstanceOf(PowerLost.class);
        crashing.mount(2, crashing.disk(2).afterPowerLoss(loss));
        crashing.start(2);
        crashing.runMillis(MOMENT);
        assertThat(crashing.takingPart()).as("%d, %s", operation, loss).containsExactly(1, 2, 3);
      }
    }
  }

  @Test
  void aWipedNodeIsRefusedByOnePeerThatHasRestarted() throws IOException {
    run(1, 2, 3);
    nodes.stop(1, 3);
    nodes.wipe(2);
    run(2, 3);
    assertThat(nodes.refused()).containsExactly(2);
  }

  @Test
  void aWipedNodeIsRefusedByAPeerThatOnlyHeardOfIt() throws IOException {
    foundWithoutTheThird();
    nodes.cut(2, 3);
    nodes.startWithLog(3, USED_LOG);
    nodes.runMillis(LONG);
    nodes.heal();
    nodes.wipe(2);
    nodes.stop(1);
    run(2);
    assertThat(nodes.refused()).containsExactly(2);
  }

  @Test
  void aWipedNodeWithoutAMajorityNeitherSendsNorTakesAnything() throws IOException {
    Keepers five = new Keepers(1, 2, 3, 4, 5);
    five.start(1, 2);
    five.runMillis(LONG);
    assertThat(five.takingPart()).isEmpty();
    assertThat(five.keeper(1).admits(TWO, five.keeper(2).folder(), PRE_VOTE)).isFalse();
  }

  @Test
  void twoWipedNodesAreRefusedByAThirdThatIsASecondLate() throws IOException {
    run(1, 2, 3);
    nodes.stop(1);
    nodes.wipe(2, 3);
    nodes.start(2, 3);
    nodes.runMillis(1_000);
    assertThat(nodes.takingPart()).isEmpty();
    run(1);
    assertThat(nodes.refused()).containsExactly(2, 3);
  }

  @Test
  void anAnswerToAnotherFolderDoesNotCount() throws IOException {
    nodes.start(2);
    long other = nodes.keeper(2).folder() + 4;
    Roster founded = Roster.EMPTY.with(TWO, other, ofVoters(1, 2, 3));
    RosterMessage late =
        new RosterMessage.Known(other, List.of(ONE, TWO, THREE), Roster.EMPTY, 16, 16, founded);
    nodes.keeper(2).received(ONE, 77, late);
    nodes.runMillis(LONG);
    assertThat(nodes.takingPart()).isEmpty();
  }

  @Test
  void aRefusedFolderStaysRefusedAndTheRightOneStillWorks() throws IOException {
    run(1, 2, 3);
    FaultDisk right = nodes.disk(2);
    nodes.wipe(2);
    run(2);

    assertThatThrownBy(() -> nodes.start(2))
        .isInstanceOf(IdHasRunException.class)
        .hasMessageContaining("palisade member replace 2 ");
    nodes.mount(2, right);
    run(2);
    assertThat(nodes.takingPart()).containsExactly(1, 2, 3);
    assertThat(admits(1, 2)).isTrue();
  }

  /** The settings of nodes 2 and 3 name no other founder. */
  @Test
  void aWipedNodeThatBeganUnrecognizedIsIgnoredAndStoppedByThePeerThatKnowsIt() throws IOException {
    foundWithoutTheThird();
    nodes.stop(1);
    nodes.wipe(2);
    nodes.change(ofVoters(2, 3));
    run(2, 3);
    assertThat(nodes.takingPart()).containsExactly(2, 3);

    nodes.change(ofVoters(1, 2, 3));
    nodes.start(1);
    assertThat(admits(1, 2)).isFalse();
    nodes.runMillis(MOMENT);
    assertThat(nodes.refused()).containsExactly(2);
    assertThatThrownBy(() -> nodes.startWithLog(2, USED_LOG)).isInstanceOf(IdHasRunException.class);
  }

  @Test
  void aWipedFounderWhoseSettingsNameNobodyElseStopsWhenAPeerReachesIt() throws IOException {
    run(1, 2, 3);
    nodes.wipe(1);
    nodes.startWithSettings(1, ofVoters(1));
    nodes.runMillis(1_100);
    assertThat(nodes.refused()).containsExactly(1);
  }

  @Test
  void neitherAMemberNorAStrangerCanStopAnEstablishedNode() throws IOException {
    run(1, 2, 3);
    Roster wrong = Roster.EMPTY.with(TWO, 99, ofVoters(2));
    RosterMessage lie = new RosterMessage.Known(0, List.of(TWO), wrong, 16, 0, Roster.EMPTY);

    nodes.keeper(2).received(ONE, nodes.keeper(1).folder(), lie);
    nodes.keeper(2).received(new NodeId(9), 9, lie);
    nodes.runMillis(MOMENT);
    nodes.start(2);
    nodes.keeper(2).received(ONE, nodes.keeper(1).folder(), lie);
    nodes.runMillis(MOMENT);

    assertThat(nodes.takingPart()).containsExactly(1, 2, 3);
  }

  @Test
  void aMembersMessagesAreTakenOnlyOnceItsRecordIsDurable() throws IOException {
    nodes.startWithLog(1, USED_LOG);
    assertThat(nodes.keeper(1).admits(TWO, 22, PRE_VOTE)).isFalse();
    nodes.runMillis(MOMENT);
    assertThat(nodes.keeper(1).admits(TWO, 22, PRE_VOTE)).isTrue();

    nodes.mount(1, nodes.disk(1).afterPowerLoss(Loss.everything()));
    nodes.startWithLog(1, USED_LOG);
    run(2);
    assertThat(nodes.refused()).containsExactly(2);
  }

  @Test
  void aLogWithoutARosterProvesThatTheVotersHaveRunIfItsLevelRose() throws IOException {
    nodes.change(ofVoters(1, 2, 3).atFeatureLevel(2));
    nodes.startWithLog(1, USED_LOG);
    nodes.startWithLog(3, USED_LOG);
    run(2);
    assertThat(nodes.refused()).containsExactly(2);
    assertThat(admits(1, 3)).isTrue();
  }

  @Test
  void atTheFirstLevelItProvesThatOnlyOfItsCandidate() throws IOException {
    nodes.startWithLog(1, new HardState(1, TWO));
    run(2, 3);
    assertThat(nodes.refused()).containsExactly(2);
  }

  @Test
  void aNodeThatLostOnlyItsRosterIsStillAdmitted() throws IOException {
    run(1, 2, 3);
    nodes.wipe(2);
    nodes.startWithLog(2, USED_LOG);
    nodes.runMillis(LONG);
    assertThat(admits(1, 2)).isTrue();
  }

  @Test
  void aLeaderThatAnnouncesACommitRevealsAWipedNode() throws IOException {
    nodes.start(1);
    nodes.keeper(1).admits(TWO, 22, Heartbeats.of(5, 1, 1));
    nodes.runMillis(MOMENT);
    assertThat(nodes.refused()).containsExactly(1);
  }

  @Test
  void nodesThatLostTheirRostersAlsoRefuseAFounderThatNeverStarted() throws IOException {
    nodes.change(ofVoters(1, 2, 3).atFeatureLevel(FeatureLevel.BASELINE));
    nodes.startWithLog(1, USED_LOG);
    nodes.startWithLog(2, USED_LOG);
    run(3);
    assertThat(nodes.refused()).containsExactly(3);
    assertThat(nodes.takingPart()).containsExactly(1, 2);
  }

  @Test
  void aFullRosterForgetsAFormerMemberForANewOne() {
    Roster roster = Roster.EMPTY;
    for (int id = 1; id <= Roster.MOST_NODES + 1; id++) {
      roster = roster.with(new NodeId(id), 10 + id, ofVoters(1, id));
    }
    assertThat(roster.folders())
        .hasSize(Roster.MOST_NODES)
        .containsKeys(ONE, new NodeId(Roster.MOST_NODES + 1))
        .doesNotContainKey(TWO);
  }

  /** Node 3 answers only node 1, and dies before it has heard anything but that question. */
  private void foundWithoutTheThird() throws IOException {
    nodes.cut(3, 2);
    nodes.cut(2, 3);
    nodes.start(1, 2, 3);
    nodes.runMillis(10);
    nodes.stop(3);
    nodes.heal();
    nodes.runMillis(LONG);
  }

  private void run(int... started) throws IOException {
    nodes.start(started);
    nodes.runMillis(LONG);
  }

  private boolean admits(int at, int from) {
    return nodes.keeper(at).admits(new NodeId(from), nodes.keeper(from).folder(), PRE_VOTE);
  }
}
