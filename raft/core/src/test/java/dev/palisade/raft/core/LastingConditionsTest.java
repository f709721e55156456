package dev.palisade.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.NodeId;
import java.util.Arrays;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas with fixed timeouts elect and keep a leader while a bad condition lasts. */
class LastingConditionsTest {
  private static final int SEEDS = 5;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "20 20 20",
        "500 500 500",
        "3000 3000 3000",
        "30000 30000 30000",
        "3000 1 1",
        "3000 3000 1",
        "3000 500 20"
      })
  void slowDisksElectALeaderWithinAFewSyncs(String disks) {
    long[] syncs = parse(disks);
    long bound = 1_500 + 5 * LongStream.of(syncs).max().orElseThrow();
    for (int seed = 0; seed < SEEDS; seed++) {
      TimedCluster cluster = new TimedCluster(seed, CoreConfig.Timeouts.DEFAULT, syncs);
      assertThat(cluster.write()).as("cold start, seed %d", seed).isLessThan(bound);
      cluster.kill(cluster.leader());
      assertThat(cluster.write()).as("failover, seed %d", seed).isLessThan(bound);
      assertThat(cluster.reasons).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1 1 1, 400, 0, 10",
    "1 1 1, 1000, 0, 30",
    "1 1 1, 50, 10, 3",
    "3000 3000 3000 3000 3000, 50, 0, 60"
  })
  void distantOrLossyLinksElectALeaderThatStays(
      String disks, long roundTrip, int lost, int seconds) {
    for (int seed = 0; seed < SEEDS; seed++) {
      TimedCluster cluster = new TimedCluster(seed, CoreConfig.Timeouts.DEFAULT, parse(disks));
      cluster.roundTripMillis = roundTrip;
      cluster.lostPercent = lost;
      assertThat(cluster.write()).as("seed %d", seed).isLessThan(1_000L * seconds);
      cluster.reasons.clear();
      cluster.run(10_000);
      assertThat(cluster.reasons).as("seed %d", seed).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 3000", "1, 1, 90000", "3, 2, 3000", "3, 3, 3000", "3, 3, 25000"})
  void aLeaderStaysIfNoMajorityIsFaster(int nodes, int slow, long sync) {
    TimedCluster cluster = healthy(nodes);
    for (int i = 0; i < slow; i++) {
      cluster.syncMillis[(cluster.leader() + i) % nodes] = sync;
    }
    for (int i = 0; i < 4; i++) {
      assertThat(cluster.write()).isLessThan(2 * sync + 110);
    }
    assertThat(cluster.reasons).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {3_000, TimedCluster.HANGS})
  void leadershipLeavesOneSickDiskAndDoesNotReturn(long sync) {
    TimedCluster cluster = healthy(3);
    cluster.syncMillis[cluster.leader()] = sync;
    assertThat(cluster.write()).isBetween(2_000L, 2_150L);
    cluster.run(20_000);
    assertThat(cluster.reasons)
        .containsExactly(
            "a write to its log has taken 2,000 ms, and a majority writes much faster");
  }

  @Test
  void aLeaderThatReachesOneFollowerStaysUntilItsDiskHangs() {
    TimedCluster cluster = healthy(3);
    int leader = cluster.leader();
    int hub = (leader + 1) % 3;
    cluster.isCut = (from, to) -> from != hub && to != hub;
    cluster.run(10_000);
    assertThat(cluster.reasons).isEmpty();
    cluster.syncMillis[leader] = TimedCluster.HANGS;
    assertThat(cluster.write()).isBetween(10_000L, 10_200L);
    assertThat(cluster.leader()).isEqualTo(hub);
  }

  @Test
  void aLeaderWhoseDiskHangsForAMinuteLetsTheOthersTry() {
    TimedCluster cluster = healthy(3);
    Arrays.fill(cluster.syncMillis, TimedCluster.HANGS);
    assertThat(cluster.until(() -> cluster.leader() < 0)).isBetween(60_000L, 60_200L);
  }

  @Test
  void aLeaderWithoutAQuorumStepsDownHoweverSlowTheDisks() {
    TimedCluster cluster = new TimedCluster(1, CoreConfig.Timeouts.DEFAULT, 3_000, 3_000, 3_000);
    cluster.write();
    cluster.isCut = (_, _) -> true;
    cluster.run(301);
    assertThat(cluster.reasons).containsExactly("no majority has answered for 300 ms");
  }

  @Test
  void aCandidateWhoseDiskHangsBlocksNobody() {
    TimedCluster cluster = new TimedCluster(1, CoreConfig.Timeouts.DEFAULT, 1, 1, 1);
    cluster.until(() -> cluster.first(Effect.RoleName.PRE_CANDIDATE) >= 0);
    cluster.syncMillis[cluster.first(Effect.RoleName.PRE_CANDIDATE)] = TimedCluster.HANGS;
    assertThat(cluster.write()).isLessThan(310);
  }

  @ParameterizedTest
  @CsvSource({"20, FOLLOWER", "3000, PRE_CANDIDATE"})
  void aCandidateThatSyncsItsVoteStopsARivalOnlyIfSyncsAreShort(long sync, Effect.RoleName role) {
    TimedCluster cluster = new TimedCluster(1, CoreConfig.Timeouts.DEFAULT, sync, sync, sync);
    cluster.write();
    int leader = cluster.leader();
    long term = cluster.status(leader).term();
    int candidate = (leader + 1) % 3;
    int rival = (leader + 2) % 3;
    cluster.freeze(leader);
    cluster.isCut = (_, _) -> true;
    cluster.run(3 * sync + 600);
    cluster.isCut = (from, _) -> from == rival;

    NodeId rivalId = new NodeId(rival + 1);
    cluster.step(candidate, new Event.Received(rivalId, new Message.PreVoteReply(term + 1, true)));
    cluster.step(
        candidate, new Event.Received(rivalId, new Message.PreVote(term + 1, EntryId.ZERO)));
    cluster.run(2);

    assertThat(cluster.status(candidate).role()).isEqualTo(Effect.RoleName.CANDIDATE);
    assertThat(cluster.status(rival).role()).isEqualTo(role);
  }

  @ParameterizedTest
  @CsvSource({"3000, 1", "1, 400"})
  void aSlowClusterTransfersLeadershipAndReadsAtAFollower(long sync, long roundTrip) {
    TimedCluster cluster = new TimedCluster(1, CoreConfig.Timeouts.DEFAULT, sync, sync, sync);
    cluster.roundTripMillis = roundTrip;
    cluster.write();
    cluster.write();
    int target = (cluster.leader() + 1) % 3;
    cluster.reads(target); // The follower may have to learn how late its leader answers.
    assertThat(cluster.reads(target)).isTrue();
    cluster.step(cluster.leader(), new Event.TransferRequested(new NodeId(target + 1)));
    cluster.write();
    assertThat(cluster.leader()).isEqualTo(target);
    assertThat(cluster.reasons).endsWith("it handed over to n" + (target + 1));
  }

  private static TimedCluster healthy(int nodes) {
    TimedCluster cluster =
        new TimedCluster(1, CoreConfig.Timeouts.DEFAULT, parse("1 ".repeat(nodes)));
    cluster.write();
    cluster.run(10);
    return cluster;
  }

  private static long[] parse(String numbers) {
    return Stream.of(numbers.split(" ")).mapToLong(Long::parseLong).toArray();
  }
}
