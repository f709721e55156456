package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.OpenSessionResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OverloadedDetail;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The client gives back the room of its answers, and waits for room that it lacks. */
class RoomForAnswersTest {
  private static final long TTL_MILLIS = 60_000;

  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private final ClientEngine engine =
      new ClientEngine(
          new EngineSettings(List.of("one:1"), 500, 250_000, TTL_MILLIS),
          time,
          new Random(1),
          streams);
  private final List<RecordingCall> calls = new ArrayList<>();
  private int answered;

  private void putInANewSession(int count) {
    for (int i = 0; i < count; i++) {
      calls.add(RecordingCall.put("k" + i, time.nanoTime() + 10_000_000_000L));
      engine.add(calls.get(i));
    }
    engine.flush();
    time.passMillis(1);
    answerAll(
        () ->
            Result.newBuilder()
                .setOpenSession(
                    OpenSessionResponse.newBuilder().setSession(7).setTtlMillis(TTL_MILLIS)));
  }

  private void answerAll(Supplier<Result.Builder> result) {
    List<Operation> all = streams.last().operations();
    while (answered < all.size()) {
      streams.last().answer(all.get(answered++), result.get());
    }
  }

  private static Result.Builder done() {
    return Result.newBuilder().setPut(PutResponse.getDefaultInstance());
  }

  private static Result.Builder noRoom() {
    return Result.newBuilder()
        .setError(
            Error.newBuilder()
                .setCode(ErrorCode.OVERLOADED)
                .setOverloaded(
                    OverloadedDetail.newBuilder().setRetryAfterMillis(50).setFinal(true)));
  }

  @Test
  void manyAnswersAreAcknowledgedSoonAfterTheLastOne() {
    putInANewSession(100);
    answerAll(RoomForAnswersTest::done);
    time.passMillis(110);

    assertThat(streams.last().lastOperation().getKeepAlive().getAcknowledgedBelow()).isEqualTo(101);
  }

  @Test
  void aFewAnswersWaitForTheNextKeepAlive() {
    putInANewSession(3);
    answerAll(RoomForAnswersTest::done);
    time.passMillis(1_000);
    assertThat(streams.last().lastOperation().hasPut()).isTrue();

    time.passMillis(TTL_MILLIS / 3);
    assertThat(streams.last().lastOperation().getKeepAlive().getAcknowledgedBelow()).isEqualTo(4);
  }

  @Test
  void allCallsThatLackRoomAreRepeatedWithNewSequences() {
    putInANewSession(1_000);
    answerAll(RoomForAnswersTest::noRoom);
    time.passMillis(200);
    answerAll(RoomForAnswersTest::done);

    assertThat(calls).allMatch(call -> call.end.equals("answered"));
    assertThat(streams.last().lastOperation().getOnce().getSequence()).isEqualTo(2_000);
  }

  @Test
  void lackOfRoomSettlesAnEarlierAttemptWhoseOutcomeWasUnknown() {
    putInANewSession(1);
    streams.say("one:1", "leader", 2);
    streams.last().breakOff();
    time.passMillis(200);
    answered = 0;

    for (int i = 0; i < 110; i++) {
      answerAll(RoomForAnswersTest::noRoom);
      time.passMillis(100);
    }

    assertThat(calls.get(0).end).isEqualTo("refused: OVERLOADED");
  }
}
