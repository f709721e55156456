package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.OpenSessionResponse;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.StatusResponse;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a failover costs a client that only renews leases, or only keeps its session. */
final class FrugalEngineTest {
  private static final List<String> NODES = List.of("one:1", "two:1", "three:1");
  private static final EngineSettings ORDINARY = new EngineSettings(NODES, 500, 250, 60_000);

  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private ClientEngine engine = new ClientEngine(ORDINARY.frugal(), time, new Random(1), streams);

  private void elect(int leader, long term) {
    StatusResponse.Builder status = StatusResponse.newBuilder().setLeader(leader).setTerm(term);
    for (int node = 1; node <= NODES.size(); node++) {
      status.addMembers(Member.newBuilder().setNode(node).setClientEndpoint(NODES.get(node - 1)));
    }
    for (int node = 1; node <= NODES.size(); node++) {
      status.setRole(node == leader ? "leader" : "follower");
      streams.statuses.put(NODES.get(node - 1), status.build());
    }
  }

  private void put() {
    engine.add(RecordingCall.put("a", time.nanoTime() + 30_000_000_000L));
    engine.flush();
  }

  private void answer(Result.Builder result) {
    time.passMillis(1);
    streams.last().answer(streams.last().lastOperation(), result);
  }

  private void answerPut() {
    answer(Result.newBuilder().setPut(PutResponse.newBuilder().setRevision(2)));
  }

  private void killTheFirstLeader() {
    elect(2, 2);
    streams.statuses.remove("one:1");
    streams.last().breakOff();
    streams.asked.clear();
  }

  @Test
  void itConnectsToAllMembersBeforehandAndAsksNobodyAfterAFailure() {
    elect(1, 1);
    put();
    answerPut();
    assertThat(streams.prepared).containsExactlyElementsOf(NODES);
    streams.prepared.clear();
    time.passMillis(10_000);

    killTheFirstLeader();
    put();
    answerPut();

    assertThat(streams.opened).hasSize(2);
    assertThat(streams.last().endpoint).isNotEqualTo("one:1");
    assertThat(streams.asked).isEmpty();
    assertThat(streams.prepared).as("during the rush").isEmpty();
  }

  private void meetTheMembers() {
    elect(1, 1);
    put();
    answerPut();
    streams.asked.clear();
  }

  private boolean asksForRedirect() {
    return streams.last().batches.get(streams.last().batches.size() - 1).getRedirect();
  }

  @Test
  void aDetourOutwaitsAnElectionAndEndsAfterTheRush() {
    meetTheMembers();
    engine.add(RecordingCall.get("a", time.nanoTime() + 30_000_000_000L));
    engine.flush();
    time.passMillis(500);
    assertThat(streams.last().endpoint).isNotEqualTo("one:1");
    assertThat(asksForRedirect()).isFalse();

    time.passMillis(2_000);
    answer(Result.newBuilder().setGet(GetResponse.getDefaultInstance()));
    assertThat(streams.asked).isEmpty();
    assertThat(streams.opened).hasSize(2);

    time.passMillis(12_000);
    put();
    assertThat(asksForRedirect()).isTrue();
  }

  @Test
  void aSilentDetourLeavesHalfOfTheTimeForASearch() {
    meetTheMembers();
    streams.last().breakOff();
    engine.add(RecordingCall.put("a", time.nanoTime() + 2_000_000_000L));
    engine.flush();
    assertThat(streams.last().endpoint).isNotEqualTo("one:1");

    time.passMillis(1_400);

    assertThat(streams.asked).contains("one:1");
    assertThat(streams.last().endpoint).isEqualTo("one:1");
  }

  @Test
  void eachSpareConnectionCarriesACallNowAndThen() {
    meetTheMembers();

    for (int round = 0; round < NODES.size(); round++) {
      time.passMillis(30_000);
      put();
      answerPut();
    }

    assertThat(streams.asked).containsExactlyInAnyOrderElementsOf(NODES);
  }

  @Test
  void itFindsTheLeaderBehindNodesThatFailOrKnowNone() {
    put();
    streams.say("two:1", "follower", 1);
    streams.say("one:1", "leader", 2);

    streams.last().breakOff();
    put();
    time.passMillis(20);

    assertThat(streams.opened).hasSize(2);
    assertThat(streams.last().endpoint).isEqualTo("one:1");
  }

  @Test
  void itLeavesASilentLeaderThatStillClaimsToLead() {
    elect(2, 2);
    streams.say("one:1", "leader", 1);

    put();
    time.passMillis(2_000);

    assertThat(streams.last().endpoint).isEqualTo("two:1");
  }

  private void idleDuringAFailover() {
    engine = new ClientEngine(ORDINARY, time, new Random(1), streams);
    elect(1, 1);
    put();
    answer(
        Result.newBuilder()
            .setOpenSession(OpenSessionResponse.newBuilder().setSession(7).setTtlMillis(60_000)));
    answerPut();
    time.passMillis(15_000);
    killTheFirstLeader();
    time.passMillis(10_000);
    assertThat(streams.asked).isEmpty();
  }

  @Test
  void anIdleClientWithoutALeaderStillLearnsOfNewMembers() {
    idleDuringAFailover();
    Member successor = Member.newBuilder().setNode(4).setClientEndpoint("four:1").build();
    streams.statuses.replaceAll((node, status) -> status.toBuilder().addMembers(successor).build());

    time.passMillis(400_000);
    streams.statuses.clear();
    streams.say("four:1", "leader", 3);
    put();

    assertThat(streams.last().endpoint).isEqualTo("four:1");
  }

  @Test
  void anIdleClientStaysAwayUntilItsNextCallWhichContinuesItsSession() {
    idleDuringAFailover();
    time.passMillis(30_000);
    assertThat(streams.asked).isEmpty();
    assertThat(streams.opened).hasSize(1);

    put();
    time.passMillis(1);

    assertThat(streams.last().endpoint).isEqualTo("two:1");
    assertThat(streams.last().lastOperation().getOnce().getSession()).isEqualTo(7);
    answerPut();
    time.passMillis(40_000);
    assertThat(streams.last().lastOperation().hasKeepAlive()).isTrue();
  }

  @Test
  void aSessionThatExpiredWhileItsClientWasAwayIsReplaced() {
    idleDuringAFailover();
    time.passMillis(90_000);
    put();

    answer(Result.newBuilder().setError(Error.newBuilder().setCode(ErrorCode.SESSION_EXPIRED)));
    time.passMillis(1);

    assertThat(streams.last().lastOperation().hasOpenSession()).isTrue();
  }
}
