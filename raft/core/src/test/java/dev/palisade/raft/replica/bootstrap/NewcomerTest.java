package dev.palisade.raft.replica.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.NamedMembers;
import dev.palisade.raft.replica.bootstrap.PeerState.Foreign;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Preparing;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import dev.palisade.raft.replica.bootstrap.PeerState.Silent;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Single decisions of the node at m1; the simulator's profile {@code founding} runs whole clusters.
 */
class NewcomerTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final NodeId N4 = new NodeId(4);
  private static final Membership THREE = members(1, 2, 3);
  private static final Charter EMPTY = new Charter(THREE, "token", "");
  private static final Charter DATA = new Charter(THREE, "", "a");
  private static final PeerState DOWN = new Silent("refused", false);
  private static final Decision WAIT = new Decision.Wait();

  @Test
  void aFounderSaysHowEachPeerDiffers() {
    Newcomer node = founder(EMPTY);
    assertThat(decide(node, new Founding(DATA, N2), Foreign.store("etcd 3.5.30"))).isEqualTo(WAIT);
    assertThat(node.obstacles())
        .containsExactly(
            "m2:2380 began with the data 'a', but this node with no data",
            "m3:2380 is etcd 3.5.30, which cannot be in one cluster with Palisade");

    assertThat(
            decide(
                node,
                new Founding(new Charter(THREE, "other", ""), N2),
                new Founding(new Charter(members(1, 2), "token", ""), N2)))
        .isEqualTo(WAIT);
    assertThat(node.obstacles().getFirst()).endsWith("has another initial-cluster-token");
    assertThat(node.obstacles().getLast())
        .contains("began with the members [m1 http://m1:2380, m2 http://m2:2380], but");
  }

  @Test
  void anEmptyMajorityDoesNotVoteBesideAPeerWithData() {
    Charter alone = new Charter(members(0, 0, 1), "token", "");
    for (PeerState third :
        List.of(
            Foreign.store("etcd 3.4.23"),
            new Preparing(true),
            new Founding(DATA, new NodeId(3)),
            new Running(7, alone, alone.members(), List.of()))) {
      Newcomer node = founder(EMPTY);
      decide(node, new Founding(EMPTY, N2), third);
      assertThat(node.state()).as("beside %s", third).isEqualTo(new Founding(EMPTY, N1));
      decide(node, new Founding(EMPTY, N2), new Founding(EMPTY, N3));
      assertThat(node.state()).isNotEqualTo(new Founding(EMPTY, N1));
    }
  }

  @Test
  void anEmptyMajorityWaitsForTheThirdFounderAndNamesIt() {
    Newcomer node = founder(EMPTY);
    decide(node, new Founding(EMPTY, N2, 65, 65, 7), DOWN);

    assertThat(node.decide(100 * Newcomer.LONG_PATIENCE_NANOS)).isEqualTo(WAIT);
    assertThat(node.state()).isEqualTo(new Founding(EMPTY, N1));
    assertThat(node.foundingLevel()).isZero();
    assertThat(node.obstacles().getLast())
        .startsWith("waiting for m3:2380:")
        .contains("Start every founder");
  }

  @Test
  void twoFoundersFinishAtTheLevelOfAllIfTheThirdDiesAfterItsPromise() {
    Newcomer node = founder(EMPTY);
    answer(node, 2, new Founding(EMPTY, N2));
    Answer older = from(3, new Founding(EMPTY, N3));
    node.answered("m3:2380", new Answer(older.state(), older.sender(), 15));
    node.decide(0);

    Decision decision = decide(node, new Founding(EMPTY, N2, 65, 65, 7), DOWN);

    assertThat(decision).isEqualTo(new Decision.Start(new Identity(7, N1, THREE, EMPTY)));
    assertThat(node.foundingLevel()).isEqualTo(15);
  }

  @Test
  void foundersWithDataKeepNoOlderRulesForOneThatIsAway() {
    Newcomer node = founder(DATA);
    decide(node, new Founding(DATA, N2), DOWN);
    assertThat(node.foundingLevel()).isEqualTo(FeatureLevel.newest());

    Answer older = from(2, new Founding(DATA, N2));
    node.answered("m2:2380", new Answer(older.state(), older.sender(), 15));
    assertThat(node.foundingLevel()).isEqualTo(15);
  }

  @Test
  void aReplacingFounderThatHasHeardAllEntersThoughOneHasDied() {
    Newcomer node = replacing(new Founding(EMPTY, N1));
    decide(node, new Founding(EMPTY, N2), new Founding(EMPTY, N3));

    assertThat(decide(node, new Running(7, EMPTY, THREE, List.of(N2)), DOWN))
        .isInstanceOf(Decision.Start.class);
    assertThat(node.foundingLevel()).isEqualTo(FeatureLevel.newest());
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "9, 9", "0, 9", "9, 0", "90, 90"})
  void twoFoundersAgreeHoweverLongTheirVotesTakeToSave(long firstSeconds, long secondSeconds) {
    long[] saveMillis = {1_000 * firstSeconds, 1_000 * secondSeconds};
    long[] busyUntil = new long[2];
    Founding[] shown = {new Founding(EMPTY, N1), new Founding(EMPTY, N2)};
    List<IdAgreement> founders =
        List.of(
            new IdAgreement(shown[0], 10, _ -> busyUntil[0] += saveMillis[0]),
            new IdAgreement(shown[1], 20, _ -> busyUntil[1] += saveMillis[1]));
    boolean isChosen = false;
    for (long now = 0; now < 15 * Math.max(saveMillis[0], saveMillis[1]) && !isChosen; now += 50) {
      int turn = (int) (now / 50 % 2);
      if (now >= busyUntil[turn]) {
        busyUntil[turn] = now;
        shown[turn] = founders.get(turn).vote();
        isChosen = founders.get(turn).step(List.of(shown[1 - turn]), now * 1_000_000).isPresent();
      }
    }
    assertThat(isChosen).isTrue();
  }

  @Test
  void foundersWithANewTokenWaitUntilTheOldClusterHasStopped() {
    Charter next = new Charter(THREE, "next", "");
    Running old = new Running(7, EMPTY, members(1, 2, 3, 4), List.of(N1, N2));
    Newcomer node = founder(next);
    answer(node, 3, old);
    assertThat(node.peers()).contains("m4:2380");
    answer(node, 4, old);
    assertThat(decide(node, old, old)).isEqualTo(WAIT);
    assertThat(decide(node, new Founding(next, N2), new Founding(next, N3))).isEqualTo(WAIT);
    assertThat(node.state()).isEqualTo(new Founding(next, N1));

    answer(node, 4, DOWN);
    decide(node, new Founding(next, N2), new Founding(next, N3));
    assertThat(node.state()).isNotEqualTo(new Founding(next, N1));
  }

  @Test
  void aFounderAcceptsNothingBelowItsPromise() {
    Newcomer node = Newcomer.founding(new Founding(DATA, N1, 130, 0, 0), false, 1, _ -> {});
    assertThat(decide(node, new Founding(DATA, N2, 65, 65, 7), DOWN)).isEqualTo(WAIT);
    assertThat(((Founding) node.state()).accepted()).isZero();
  }

  @Test
  void aLoneFounderWaitsWhileANodeCallsThatItCannotAsk() {
    Newcomer node = founder(new Charter(members(1), "token", ""));
    for (long now = 0; now < 5 * Newcomer.PATIENCE_NANOS; now += Newcomer.PATIENCE_NANOS / 2) {
      node.calledBy("m2:2380", now);
      answer(node, 2, DOWN);
      assertThat(node.decide(now)).isEqualTo(WAIT);
    }
    node.decide(6 * Newcomer.PATIENCE_NANOS);
    assertThat(node.decide(7 * Newcomer.PATIENCE_NANOS)).isInstanceOf(Decision.Start.class);
  }

  @Test
  void aPeerThatFallsSilentHasStillSaidThatThisNodeRan() {
    Newcomer node = founder(EMPTY);
    answer(node, 3, new Running(7, EMPTY, THREE, List.of(N1)));
    assertThat(refusal(decide(node, new Founding(EMPTY, N2), DOWN))).contains("has run before");
  }

  @Test
  void anEmptyFounderWaitsLongerForAPeerThatSeemsToRun() {
    Newcomer alone = founder(new Charter(members(1), "token", ""));
    alone.dialled();
    alone.decide(0);
    assertThat(alone.decide(Newcomer.PATIENCE_NANOS)).isEqualTo(WAIT);
    assertThat(alone.obstacles())
        .singleElement()
        .asString()
        .contains("an unknown program connects");
    assertThat(alone.decide(Newcomer.LONG_PATIENCE_NANOS)).isInstanceOf(Decision.Start.class);

    Newcomer node = founder(EMPTY);
    node.calledBy("m4:2380", -Newcomer.PATIENCE_NANOS);
    answer(node, 4, new Silent("timed out", true));
    decide(node, new Founding(EMPTY, N2), new Founding(EMPTY, N3));
    assertThat(node.state()).isEqualTo(new Founding(EMPTY, N1));
    node.decide(Newcomer.LONG_PATIENCE_NANOS);
    assertThat(node.state()).isNotEqualTo(new Founding(EMPTY, N1));
  }

  @Test
  void aJoinerTakesTheNewestIdOfItsAddress() {
    Running behind = new Running(7, EMPTY, THREE, List.of(N1, N2));
    Running ahead = new Running(7, EMPTY, members(4, 2, 3).after(THREE), List.of(N1, N2));
    assertThat(decide(joiner(), behind, ahead))
        .isEqualTo(new Decision.Start(new Identity(7, new NodeId(4), members(0, 2, 3), EMPTY)));
  }

  @Test
  void aJoinerIsRefusedIfItWasRemovedOrNeverAdded() {
    Running behind = new Running(7, EMPTY, THREE, List.of(N2));
    Running ahead = new Running(7, EMPTY, members(0, 2, 3).after(THREE), List.of(N2));
    assertThat(refusal(decide(joiner(), behind, ahead))).contains("m3:2380 knows", "was removed");
    assertThat(refusal(decide(joiner(), DOWN, ahead))).endsWith("has no member at m1:2380");
  }

  @Test
  void aLateFounderMayAlsoSayThatItsClusterExists() {
    assertThat(decide(joiner(), new Running(7, EMPTY, THREE, List.of(N2)), DOWN))
        .isEqualTo(new Decision.Start(new Identity(7, N1, THREE, EMPTY)));
  }

  @Test
  void anEmptyNodeDoesNotStandInForAFounderWithData() {
    Running peer = new Running(7, DATA, THREE, List.of(N2));
    assertThat(refusal(decide(joiner(), peer, DOWN))).contains("began with data");
    assertThat(refusal(decide(founder(EMPTY), peer, DOWN)))
        .contains("the data 'a', but this node with no data");
  }

  @Test
  void anAddedMemberThatStillSaysNewIsToldToSayExisting() {
    Running peer = new Running(7, EMPTY, members(4, 2, 3).after(THREE), List.of(N1, N2));
    assertThat(refusal(decide(founder(EMPTY), peer, DOWN))).contains("was added", "'existing'");
  }

  @Test
  void restoredFoundersVoteBesideAMemberOfTheOldCluster() {
    Newcomer node = founder(DATA);
    assertThat(decide(node, new Founding(DATA, N2), new Running(7, EMPTY, THREE, List.of(N1, N2))))
        .isEqualTo(WAIT);
    assertThat(node.state()).isNotEqualTo(new Founding(DATA, N1));
  }

  @Test
  void anEmptyFolderTakesOnlyTheIdThatItsOwnNonceGets() {
    Newcomer node = replacing(new Founding(EMPTY, N1));
    Running unaware = new Running(7, EMPTY, THREE, List.of());
    assertThat(decide(node, unaware, unaware)).isEqualTo(WAIT);
    assertThat(node.applicant()).isEqualTo(new Applicant(5, address(1)));

    NodeId fourth = new NodeId(4);
    Running forTwin =
        new Running(7, EMPTY, members(4, 2, 3), List.of(), new TreeMap<>(Map.of(6L, fourth)));
    assertThat(decide(node, forTwin, unaware)).isEqualTo(WAIT);
    Running forIt =
        new Running(7, EMPTY, members(4, 2, 3), List.of(), new TreeMap<>(Map.of(5L, fourth)));
    assertThat(((Decision.Start) decide(node, forIt, DOWN)).identity().self()).isEqualTo(fourth);
  }

  @Test
  void aFounderWithItsVoteEntersOnlyWhenAllMembersAnswer() {
    Newcomer node = replacing(new Founding(EMPTY, N1, 64, 0, 0));
    Running peer = new Running(7, EMPTY, THREE, List.of(N2));

    assertThat(decide(node, peer, DOWN)).isEqualTo(WAIT);
    assertThat(decide(node, peer, peer)).isInstanceOf(Decision.Start.class);
  }

  @Test
  void anAddedMemberTakesItsIdOnlyWhileAllMembersAnswer() {
    Membership two = members(0, 2, 3);
    Membership added = NamedMembers.add(two, List.of("http://m1:2380"), true).after(two);
    Running peer = new Running(7, EMPTY, added, List.of(N2, new NodeId(3)));
    Decision amongAll = decide(replacing(new Founding(EMPTY, N1)), peer, peer);
    assertThat(((Decision.Start) amongAll).identity().self()).isEqualTo(N1);

    Newcomer node = replacing(new Founding(EMPTY, N1));
    assertThat(decide(node, peer, DOWN)).isEqualTo(WAIT);
    assertThat(node.applicant()).isNull();
    assertThat(node.decide(10_000_000_000L)).isEqualTo(WAIT);
    assertThat(node.applicant()).isEqualTo(new Applicant(5, address(1)));
  }

  @Test
  void anEmptyMajorityWaitsAndNamesTheRecovery() {
    Newcomer node = replacing(new Founding(EMPTY, N1));

    assertThat(decide(node, new Founding(EMPTY, N2), new Running(7, EMPTY, THREE, List.of(N1, N2))))
        .isEqualTo(WAIT);
    assertThat(node.obstacles())
        .singleElement()
        .asString()
        .contains("[m1:2380, m2:2380] are empty", "palisade recover");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSecondLossBeforeTheFirstSuccessorVotesNamesTheRecovery(boolean isJoint) {
    Membership members =
        (isJoint
                ? new Membership(List.of(N1, N2, N4), THREE.voters(), List.of())
                : new Membership(THREE.voters(), List.of(), List.of(N4)))
            .withAddresses(Map.of(N1, address(1), N2, address(2), N3, address(3), N4, address(3)));
    Running state = new Running(7, EMPTY, members, List.of(N1, N2, N3));
    Newcomer node = replacing(new Founding(EMPTY, N1));
    node.answered("m2:2380", new Answer(state, Sender.of("m2:2380", null, N2)));

    node.answered("m3:2380", new Answer(state, Sender.of("m3:2380", null, N4)));
    assertThat(node.decide(0)).isEqualTo(WAIT);
    assertThat(node.obstacles())
        .singleElement()
        .asString()
        .contains("[m1:2380, m3:2380] are empty, or their successors", "palisade recover");

    if (!isJoint) {
      node.answered("m3:2380", new Answer(state, Sender.of("m3:2380", null, N3)));
      node.decide(0);
      assertThat(node.obstacles().getFirst()).as("the old disk is back").startsWith("no leader");
    }
  }

  @Test
  void anApplicantNamesAPeerThatRefusesItLater() {
    Newcomer node = replacing(new Founding(EMPTY, N1));
    Running peer = new Running(7, EMPTY, THREE, List.of(N1, N2));
    decide(node, peer, peer);

    decide(node, new PeerState.Silent("wrong certificate", true), peer);

    assertThat(node.obstacles()).contains("m2:2380 does not answer: wrong certificate");
  }

  @Test
  void emptyFoundersWaitWhileTheThirdNameLeadsToOneOfThem() {
    Founding second = new Founding(EMPTY, N2);
    Answer answer = from(2, second);
    Newcomer node = replacing(new Founding(EMPTY, N1));

    assertThat(node.answered("m2:2380", answer)).isFalse();
    assertThat(node.answered("m3:2380", answer)).as("drops the connection").isTrue();

    assertThat(afterAllPatience(node)).isEqualTo(WAIT);
    assertThat(node.state()).isEqualTo(new Founding(EMPTY, N1));
    assertThat(node.obstacles())
        .singleElement()
        .asString()
        .startsWith("m3:2380 leads to another node, m2:2380, whose answer does not count");

    node.answered("m3:2380", from(1, node.state()));
    assertThat(node.obstacles().getFirst()).startsWith("m3:2380 leads to this node itself");

    answer(node, 3, new Founding(EMPTY, N3));
    afterAllPatience(node);
    assertThat(node.state()).isNotEqualTo(new Founding(EMPTY, N1));
  }

  @Test
  void aFounderThatAnswersAtTwoAddressesHasOneVote() {
    Newcomer node = Newcomer.founding(new Founding(DATA, N1), true, 1, _ -> {});
    Answer both = new Answer(new Founding(DATA, N2), Sender.of("m3:2380", address(2), null));
    node.answered("m2:2380", both);
    node.answered("m3:2380", both);

    afterAllPatience(node);

    assertThat(node.state()).isEqualTo(new Founding(DATA, N1));
  }

  @Test
  void dataUnderAnotherNameStillPreventsAnEmptyCluster() {
    Newcomer node = founder(EMPTY);
    answer(node, 2, new Founding(EMPTY, N2));
    node.answered("m3:2380", from(4, new Preparing(true)));

    afterAllPatience(node);

    assertThat(node.state()).isEqualTo(new Founding(EMPTY, N1));
  }

  @Test
  void aFounderWaitsForAPeerThatIsTooOld() {
    Newcomer node = founder(EMPTY);
    assertThat(decide(node, new Founding(EMPTY, N2), Foreign.TOO_OLD)).isEqualTo(WAIT);
    assertThat(afterAllPatience(node)).isEqualTo(WAIT);
    assertThat(node.obstacles())
        .anyMatch(each -> each.startsWith("m3:2380 runs a version that is too old"));
  }

  @Test
  void aRunningNodeThatTwoNamesLeadToCountsOnce() {
    Membership five = members(1, 2, 3, 4, 5);
    Charter charter = new Charter(five, "token", "");
    Running state = new Running(7, charter, five, List.of(N2));
    IntFunction<Answer> by = host -> from(host, state);
    Newcomer plain = founder(charter);
    Newcomer replacing = replacing(new Founding(charter, N1, 64, 0, 0));
    for (Newcomer node : List.of(plain, replacing)) {
      node.answered("m2:2380", by.apply(2));
      for (int host = 3; host <= 5; host++) {
        assertThat(node.answered(address(host).peer(), by.apply(2))).isTrue();
      }
      assertThat(afterAllPatience(node)).isEqualTo(WAIT);
      assertThat(node.obstacles()).anyMatch(each -> each.startsWith("m3:2380 leads to"));

      for (int host = 3; host <= 5; host++) {
        assertThat(node.answered(address(host).peer(), by.apply(host))).isFalse();
      }
      assertThat(afterAllPatience(node)).isInstanceOf(Decision.Start.class);
    }
  }

  @Test
  void aJoinerFindsItsClusterUnderAnotherNameButNoOtherCluster() {
    Newcomer node = Newcomer.joining(address(1), List.of(address(9)));
    node.answered("m9:2380", from(5, new Running(8, null, members(0, 0, 0, 0, 1), List.of(N1))));
    assertThat(node.peers()).containsExactly("m9:2380");
    assertThat(afterAllPatience(node)).isEqualTo(WAIT);

    Running peer = new Running(7, EMPTY, members(4, 2, 3).after(THREE), List.of(N1, N2));
    node.answered("m9:2380", from(2, peer));
    assertThat(node.peers()).contains("m2:2380", "m3:2380");
    assertThat(decide(node, peer, peer)).isInstanceOf(Decision.Start.class);
  }

  private static Decision afterAllPatience(Newcomer node) {
    node.decide(0);
    return node.decide(Newcomer.LONG_PATIENCE_NANOS);
  }

  private static Newcomer replacing(Founding vote) {
    return Newcomer.founding(vote, false, 1, _ -> {})
        .replacesLostMembers(new Applicant(5, address(1)), ArchiveCheck.none());
  }

  /** The decision after m2 and m3 have given these answers for long enough. */
  private static Decision decide(Newcomer node, PeerState second, PeerState third) {
    answer(node, 2, second);
    answer(node, 3, third);
    node.decide(0);
    return node.decide(Newcomer.PATIENCE_NANOS);
  }

  /** The peer at this host answers itself. */
  private static void answer(Newcomer node, int host, PeerState state) {
    node.answered(address(host).peer(), from(host, state));
  }

  private static Answer from(int host, PeerState state) {
    return state instanceof Silent || state instanceof Foreign
        ? Answer.failure(state)
        : new Answer(state, Sender.of(address(host).peer(), address(host), null));
  }

  private static String refusal(Decision decision) {
    assertThat(decision).isInstanceOf(Decision.Refuse.class);
    return ((Decision.Refuse) decision).why();
  }

  private static Newcomer founder(Charter charter) {
    return Newcomer.founding(new Founding(charter, N1), false, 1, _ -> {});
  }

  private static Newcomer joiner() {
    return Newcomer.joining(address(1), THREE.addresses().values());
  }

  /** The ids at m1, m2 and so on; 0 for none. */
  private static Membership members(int... ids) {
    TreeMap<NodeId, MemberAddress> all = new TreeMap<>();
    for (int i = 0; i < ids.length; i++) {
      if (ids[i] > 0) {
        all.put(new NodeId(ids[i]), address(i + 1));
      }
    }
    return Membership.ofVoters(List.copyOf(all.keySet())).withAddresses(all);
  }

  private static MemberAddress address(int host) {
    return MemberAddress.of(
        new MemberProfile("m" + host, List.of("http://m" + host + ":2380"), List.of()));
  }
}
