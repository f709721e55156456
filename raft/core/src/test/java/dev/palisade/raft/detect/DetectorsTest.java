package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Verdict.Kind;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DetectorsTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private final Ring ring = new Ring(3);

  @Test
  void healthyNodesAccuseNobody() {
    ring.run(300);
    for (int node = 1; node <= 3; node++) {
      assertThat(ring.verdicts(node)).isEmpty();
      assertThat(ring.of(new NodeId(node)).health().reports()).hasSize(3);
    }
    assertThat(ring.handedOverTo).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1_000, 1L << 62, Long.MAX_VALUE})
  void aFalseVersionOfAReportSilencesNobody(long version) {
    ring.run(10);
    List<Report> reports = List.of(new Report(N3, version, Report.Vitals.IDLE, List.of()));
    TreeMap<NodeId, Long> known = new TreeMap<>(Map.of(N1, version));
    ring.forge(N2, N1, new Beat(N2.value(), 1, 0, 0, null, known, reports, List.of()));
    ring.run(10);
    for (int node = 1; node <= 3; node++) {
      assertThat(ring.of(new NodeId(node)).health().reports())
          .as("what n%d knows", node)
          .hasSize(3)
          .allMatch(report -> report.links().size() == 2);
      assertThat(ring.verdicts(node)).isEmpty();
    }
  }

  @Test
  void aLinkThatLosesMessagesInOneDirectionIsNamedWithItsDirection() {
    ring.run(20);
    ring.weather =
        (from, to, number) -> from.equals(N2) && to.equals(N3) && number % 3 == 0 ? -1 : 1;
    ring.run(10);
    for (int node = 1; node <= 3; node++) {
      assertThat(ring.verdicts(node)).extracting(Verdict::kind).containsExactly(Kind.LINK);
      Verdict verdict = ring.verdicts(node).getFirst();
      assertThat(verdict.node()).isEqualTo(N2);
      assertThat(verdict.to()).isEqualTo(N3);
      assertThat(verdict.observers()).containsExactly(N3);
      assertThat(verdict.sentence())
          .startsWith("n2 has a bad link to n3: ")
          .endsWith("; n3 to n2 works");
    }
  }

  @Test
  void aLinkThatIsSlowInOneDirectionIsNamedThoughNoMessageIsLost() {
    ring.run(20);
    ring.weather = (from, to, _) -> from.equals(N1) && to.equals(N2) ? 130 : 1;
    ring.run(8);
    assertThat(ring.verdicts(3))
        .extracting(Verdict::kind, Verdict::node, Verdict::to)
        .containsExactly(tuple(Kind.LINK, N1, N2));
  }

  @Test
  void aNodeThatNobodyHearsIsDownAndAfterwardsBlamesItself() {
    ring.run(20);
    ring.paused.add(N3);
    ring.run(3);
    assertThat(ring.verdicts(1)).extracting(Verdict::kind).containsExactly(Kind.DOWN);
    assertThat(ring.verdicts(1).getFirst().observers()).containsExactly(N1, N2);
    ring.paused.clear();
    ring.run(0.6);
    assertThat(ring.verdicts(3)).allMatch(verdict -> verdict.node().equals(N3));
    ring.run(20);
    assertThat(ring.verdicts(1)).isEmpty();
    assertThat(ring.verdicts(3)).isEmpty();
  }

  @Test
  void aNodeWhoseOwnNetworkIsBadAccusesItself() {
    ring.run(20);
    ring.weather = (from, to, _) -> from.equals(N1) || to.equals(N1) ? -1 : 1;
    ring.run(5);
    assertThat(ring.verdicts(1))
        .extracting(Verdict::kind, Verdict::node)
        .containsExactly(tuple(Kind.NETWORK, N1));
    assertThat(ring.verdicts(2))
        .extracting(Verdict::kind, Verdict::node)
        .containsExactly(tuple(Kind.DOWN, N1));
  }

  @Test
  void aNodeThatLosesItsPeersOneAfterTheOtherNeverSaysThatTheLastOneIsDown() {
    ring.run(20);
    ring.paused.add(N2);
    ring.run(1);
    ring.weather = (_, to, _) -> to.equals(N1) ? -1 : 1;
    for (int tick = 0; tick < 60; tick++) {
      assertThat(ring.run(0.1).verdicts(1))
          .noneMatch(each -> each.kind() == Kind.DOWN && each.node().equals(N3));
    }
  }

  @Test
  void theClockThatDiffersFromTheMajorityIsNamed() {
    ring.run(20);
    ring.aheadMillis.put(N2, 700L);
    ring.run(5);
    assertThat(ring.verdicts(1)).extracting(Verdict::kind).containsExactly(Kind.CLOCK);
    assertThat(ring.verdicts(1).getFirst().sentence())
        .isEqualTo("n2 has a wrong clock: 700 ms ahead of the clocks of n1, n3");
  }

  @Test
  void aSlowDiskIsNamedUnlessAllAreSlow() {
    ring.run(20);
    ring.members.forEach(node -> ring.writeMicros.put(node, 60_000L));
    ring.run(10);
    assertThat(ring.verdicts(1)).isEmpty();
    ring.writeMicros.put(N1, 500L);
    ring.writeMicros.put(N2, 500L);
    ring.run(5);
    assertThat(ring.verdicts(1))
        .extracting(Verdict::kind, Verdict::node)
        .containsExactly(tuple(Kind.DISK, N3));
  }

  @Test
  void aSlowLeaderHandsOverToAHealthyVoterAndTheNextOneStaysForAMinute() {
    ring.writeMicros.put(N2, 700L);
    ring.run(70);
    ring.writeMicros.put(N1, 100_000L);
    ring.run(5);
    assertThat(ring.handedOverTo).containsExactly(N3);
    ring.writeMicros.put(N1, 500L);
    ring.writeMicros.put(N3, 100_000L);
    ring.run(45);
    assertThat(ring.handedOverTo).containsExactly(N3);
    ring.run(20);
    assertThat(ring.handedOverTo).containsExactly(N3, N1);
  }

  @Test
  void aLeaderHandsOverForRepeatedPausesButNotForOneThatIsOver() {
    ring.run(70);
    pauseLeader();
    assertThat(ring.run(20).handedOverTo).isEmpty();

    pauseLeader();
    ring.run(3);
    pauseLeader();
    assertThat(ring.run(5).handedOverTo).containsExactly(N2);
  }

  private void pauseLeader() {
    ring.paused.add(N1);
    ring.run(1.3).paused.clear();
  }

  @ParameterizedTest
  @ValueSource(longs = {300_000, 500_000, 3_000_000})
  void aLeaderWithOneWriterHandsOverOnlyIfOtherDisksAreFaster(long micros) {
    ring.run(70).hasOneWriter = true;
    ring.writeMicros.put(N1, 500L);
    ring.run(1);
    ring.members.forEach(node -> ring.writeMicros.put(node, micros));
    ring.run(10);
    for (int window = 0; window < 40; window++) {
      assertThat(ring.run(0.5).verdicts(1)).isEmpty();
    }
    assertThat(ring.handedOverTo).isEmpty();

    ring.writeMicros.keySet().retainAll(List.of(N1));
    assertThat(ring.run(10).handedOverTo).containsExactly(N2);
  }

  @Test
  void slowFollowersAreNamedInPlaceOfTheirFastLeader() {
    ring.run(70).hasOneWriter = true;
    ring.writeMicros.putAll(Map.of(N2, 3_000_000L, N3, 3_000_000L));

    assertThat(ring.run(20).verdicts(1)).extracting(Verdict::node).containsExactly(N2, N3);
    assertThat(ring.handedOverTo).isEmpty();
  }

  @Test
  void aLeaderThatReachesOnlyOneFollowerHandsOverToItOnce() {
    ring.run(70).weather = (from, to, _) -> from.equals(N3) || to.equals(N3) ? 1 : -1;
    assertThat(ring.run(3).handedOverTo).containsExactly(N3);
    assertThat(ring.run(70).handedOverTo).containsExactly(N3);
  }

  @Test
  void aLeaderStaysIfEveryOtherVoterIsCutOffFromAsMany() {
    Ring five = new Ring(5).run(10);
    List<String> cut = List.of("n1 n2", "n2 n5", "n3 n5", "n4 n5");
    five.weather =
        (from, to, _) -> cut.contains(from + " " + to) || cut.contains(to + " " + from) ? -1 : 1;
    assertThat(five.run(130).handedOverTo).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 20})
  @Tag("long")
  void aLeaderStaysIfAllLinksStallAlike(int percent) {
    Random random = new Random(1);
    ring.run(70).weather = (_, _, _) -> random.nextInt(100) < percent ? 210 : 1;
    assertThat(ring.run(600).handedOverTo).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void aLeaderWithABadNetworkHandsOverOnlyToMuchBetterLinks(int nodes) {
    Ring lossy = new Ring(nodes).run(70);
    lossy.weather = (from, _, number) -> number % (from.equals(N1) ? 4 : 7) == 0 ? 210 : 1;
    assertThat(lossy.run(20).verdicts(1))
        .extracting(Verdict::kind, Verdict::node)
        .containsExactly(tuple(Kind.NETWORK, N1));
    assertThat(lossy.handedOverTo).isEmpty();

    lossy.weather = (from, _, number) -> number % (from.equals(N1) ? 4 : 50) == 0 ? 210 : 1;
    assertThat(lossy.run(12).handedOverTo).containsExactly(N2);
  }

  @Test
  void aLinkThatOftenStallsCountsAsCutOnlyAfterALongSilence() {
    Ring.Weather stalls = (_, _, number) -> number % 7 == 0 ? 210 : 1;
    ring.run(70).weather = stalls;
    ring.run(15).weather =
        (from, to, number) ->
            from.equals(N2) && to.equals(N1) ? -1 : stalls.delayMillis(from, to, number);
    assertThat(ring.run(6).handedOverTo).isEmpty();
    assertThat(ring.run(2).handedOverTo).containsExactly(N3);
  }

  @Test
  void aLeaderStaysIfItsDiskHealsJustAfterTheOthers() {
    ring.run(70).members.forEach(node -> ring.writeMicros.put(node, 3_000_000L));
    ring.acknowledgeMicros.putAll(ring.writeMicros);
    ring.run(20).writeMicros.keySet().retainAll(List.of(N1));
    assertThat(ring.run(1).verdicts(1)).extracting(Verdict::node).containsExactly(N1);

    ring.writeMicros.clear();
    ring.acknowledgeMicros.clear();
    assertThat(ring.run(10).handedOverTo).isEmpty();
  }

  @Test
  void aLeaderWhoseWritesAloneTakeTwentyMillisecondsHandsOver() {
    ring.run(70).writeMicros.put(N1, 20_000L);
    assertThat(ring.run(3).handedOverTo).containsExactly(N2);
  }

  @Test
  void aLeaderWhoseDiskWasAlwaysVerySlowHandsOver() {
    ring.writeMicros.put(N1, 500_000L);
    assertThat(ring.run(130).handedOverTo).containsExactly(N2);
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 210})
  void lostPacketsLengthenTheTimeoutsButOneOutageDoesNot(long delayMillis) {
    ring.run(20).weather = (_, _, _) -> delayMillis;
    ring.run(3).weather = (_, _, _) -> 1;
    assertThat(ring.run(2).of(N1).extraTimeoutNanos()).isZero();

    ring.weather = (_, _, number) -> number % 10 == 0 ? delayMillis : 1;
    assertThat(ring.run(15).of(N1).extraTimeoutNanos()).isBetween(1_200_000_000L, 1_400_000_000L);
  }

  @Test
  void aSlowLeaderStaysIfEverybodyElseIsSuspected() {
    ring.run(70);
    ring.paused.add(N2);
    ring.weather =
        (from, to, number) -> from.equals(N3) && to.equals(N1) && number % 2 == 0 ? -1 : 1;
    ring.run(5);
    ring.writeMicros.put(N1, 600_000L);
    ring.run(20);
    assertThat(ring.handedOverTo).isEmpty();
  }
}
