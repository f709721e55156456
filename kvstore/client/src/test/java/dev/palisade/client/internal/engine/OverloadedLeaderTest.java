package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.internal.engine.ScriptedStreams.Stream;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OverloadedDetail;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What the client does when the leader has too much to do. */
class OverloadedLeaderTest {
  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private final ClientEngine engine =
      new ClientEngine(
          new EngineSettings(List.of("one:1", "two:1"), 500, 250_000, 0),
          time,
          new Random(1),
          streams);

  private final List<RecordingCall> calls = new ArrayList<>();
  private final OverloadedDetail.Builder refusal =
      OverloadedDetail.newBuilder().setRetryAfterMillis(20);
  private int answered;

  private void putMany(int count) {
    for (int i = 0; i < count; i++) {
      RecordingCall call = RecordingCall.put("k" + calls.size(), time.nanoTime() + 2_000_000_000L);
      calls.add(call);
      engine.add(call);
    }
    engine.flush();
  }

  /** Answers everything that was sent since the last time; every n-th is accepted. */
  private int answerAll(int acceptEvery) {
    Stream leader = streams.last();
    List<Operation> all = leader.operations();
    int from = answered;
    answered = all.size();
    for (int i = from; i < all.size(); i++) {
      if (i % acceptEvery == 0) {
        leader.answer(all.get(i), Result.newBuilder().setPut(PutResponse.getDefaultInstance()));
      } else {
        leader.answer(
            all.get(i),
            Result.newBuilder()
                .setError(Error.newBuilder().setCode(ErrorCode.OVERLOADED).setOverloaded(refusal)));
      }
    }
    return all.size() - from;
  }

  private long ended(String how) {
    return calls.stream().filter(call -> call.end.equals(how)).count();
  }

  @Test
  void fewCallsAreRepeatedAndTheOthersEndAsRefused() {
    putMany(1);
    answerAll(1);
    putMany(1_000);
    answerAll(Integer.MAX_VALUE);
    assertThat(ended("refused: OVERLOADED")).isBetween(800L, 950L);
    time.passMillis(200);
    int repeated = answerAll(1);
    assertThat(repeated).isBetween(50, 200);
    assertThat(engine.counts().retries()).isEqualTo(repeated);
  }

  @Test
  void theClientSendsLessAndThenMoreAgain() {
    putMany(1);
    answerAll(1);
    for (int i = 0; i < 20; i++) {
      putMany(200);
      answerAll(3);
      time.passMillis(60);
    }
    answerAll(1);
    putMany(500);
    int window = answerAll(1);
    assertThat(window).as("the others wait in the client").isLessThan(200);
    for (int i = 0; i < 30; i++) {
      time.passMillis(10);
      answerAll(1);
    }
    time.passMillis(12_000);
    putMany(500);
    int later = 0;
    for (int i = 0; i < 20; i++) {
      later += answerAll(1);
    }
    assertThat(later).isEqualTo(500);
  }

  @Test
  void callsAreRefusedInTheClientWhileTheLeaderRefusesMost() {
    putMany(1);
    answerAll(1);
    for (int i = 0; i < 10; i++) {
      putMany(300);
      answerAll(10);
      time.passMillis(100);
    }
    int before = calls.size();
    putMany(1_000);
    long refusedHere =
        calls.subList(before, calls.size()).stream()
            .filter(call -> call.end.equals("refused: OVERLOADED"))
            .count();
    assertThat(refusedHere).isBetween(700L, 990L);

    time.passMillis(11_000);
    before = calls.size();
    putMany(100);
    assertThat(calls.subList(before, calls.size())).allMatch(call -> call.end.isEmpty());
  }

  @Test
  void refusalsForAFullDiskHoldBackNoOtherCall() {
    putMany(1);
    answerAll(1);
    refusal.setDiskFull(true);
    for (int i = 0; i < 10; i++) {
      putMany(300);
      answerAll(Integer.MAX_VALUE);
      time.passMillis(100);
    }
    int before = calls.size();
    putMany(100);

    assertThat(calls.subList(before, calls.size())).allMatch(call -> call.end.isEmpty());
  }

  @Test
  void callsReachTheLeaderSoonAfterItRefusedAllForALongTime() {
    putMany(1);
    answerAll(1);
    for (int i = 0; i < 150; i++) {
      putMany(7);
      answerAll(Integer.MAX_VALUE);
      time.passMillis(100);
    }
    for (int i = 0; i < 50; i++) {
      putMany(7);
      answerAll(1);
      time.passMillis(100);
    }
    long before = ended("refused: OVERLOADED");
    putMany(100);
    assertThat(ended("refused: OVERLOADED")).isEqualTo(before);
  }

  @Test
  void refusalsOfWaitingCallsDoNotHoldBackOthers() {
    putMany(1);
    answerAll(1);
    for (int i = 0; i < 300; i++) {
      RecordingCall wait = RecordingCall.patientGet("k", time.nanoTime() + 9_000_000_000L, 5);
      calls.add(wait);
      engine.add(wait);
    }
    engine.flush();
    answerAll(Integer.MAX_VALUE);
    assertThat(ended("refused: OVERLOADED")).isEqualTo(300);
    assertThat(engine.counts().retries()).isZero();

    putMany(300);
    assertThat(answerAll(1)).isEqualTo(300);
  }

  @Test
  void ofManyThatWaitForLongTheNewestIsSentFirst() {
    CallQueue queue = new CallQueue();
    long now = time.nanoTime();
    List<RecordingCall> waiting = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      RecordingCall call = RecordingCall.put("k" + i, now + 1_000_000_000L);
      call.addedNanos = now;
      queue.addLast(call);
      waiting.add(call);
    }
    assertThat(queue.next(now + 200_000_000)).isSameAs(waiting.get(0));
    Call newest = queue.next(now + 300_000_000);
    assertThat(newest).isSameAs(waiting.get(99));
    queue.remove(waiting.get(99));
    assertThat(queue.next(now + 300_000_000)).isSameAs(waiting.get(98));

    waiting.get(0).sequence = 1;
    assertThat(queue.next(now + 300_000_000))
        .as("the session waits for its sequence")
        .isSameAs(waiting.get(0));
  }

  @Test
  void anEndpointGetsFewCallsUntilItHasAnsweredAsLeader() {
    putMany(500);
    assertThat(answerAll(1)).isEqualTo(64);
    assertThat(answerAll(1)).isEqualTo(500 - 64);
  }

  @Test
  void theCircuitOfAnEndpointOpensWhenItFailsAndClosesWhenItLeads() {
    assertThat(engine.circuits()).isEmpty();
    putMany(1);
    assertThat(engine.circuits()).containsEntry("one:1", Circuits.State.HALF_OPEN);
    answerAll(1);
    assertThat(engine.circuits()).containsEntry("one:1", Circuits.State.CLOSED);
    streams.last().breakOff();
    assertThat(engine.circuits()).containsEntry("one:1", Circuits.State.OPEN);
    streams.say("two:1", "leader", 2);
    putMany(1);
    time.passMillis(500);
    assertThat(engine.circuits()).containsEntry("two:1", Circuits.State.HALF_OPEN);
  }
}
