package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.internal.engine.ScriptedStreams.Stream;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Stale reads that also go to a second node. */
class HedgesTest {
  private static final long DELAY_NANOS = 20_000_000;

  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private final ClientEngine engine =
      new ClientEngine(
          new EngineSettings(List.of("one:1", "two:1"), 500, 250_000, 0),
          time,
          new Random(1),
          streams);

  private RecordingCall read() {
    RecordingCall call =
        RecordingCall.hedgedGet("k", time.nanoTime() + 2_000_000_000L, DELAY_NANOS);
    engine.add(call);
    engine.flush();
    return call;
  }

  private static Result.Builder value() {
    return Result.newBuilder().setGet(GetResponse.getDefaultInstance());
  }

  @Test
  void aSlowReadGoesToASecondNodeWhoseAnswerCountsIfItIsFirst() {
    RecordingCall call = read();
    time.passMillis(19);
    assertThat(streams.opened).hasSize(1);
    time.passMillis(1);
    Stream first = streams.opened.get(0);
    Stream second = streams.last();
    assertThat(second.endpoint).isNotEqualTo(first.endpoint);
    second.answer(second.lastOperation(), value());
    assertThat(call.end).isEqualTo("answered");
    first.answer(first.lastOperation(), value());
    assertThat(call.end).as("the later answer changes nothing").isEqualTo("answered");
  }

  @Test
  void aReadThatIsAnsweredInTimeIsSentOnce() {
    RecordingCall call = read();
    streams.last().answer(streams.last().lastOperation(), value());
    time.passMillis(100);
    assertThat(call.end).isEqualTo("answered");
    assertThat(streams.opened).hasSize(1);
    assertThat(engine.counts().retries()).isZero();
  }

  @Test
  void anErrorOfTheSecondNodeDoesNotEndTheRead() {
    RecordingCall call = read();
    time.passMillis(20);
    Stream second = streams.last();
    second.refuse(second.lastOperation(), ErrorCode.OVERLOADED, Error.Outcome.REFUSED);
    second.breakOff();
    assertThat(call.end).isEmpty();
    Stream first = streams.opened.get(0);
    first.answer(first.lastOperation(), value());
    assertThat(call.end).isEqualTo("answered");
  }

  @Test
  void theRetryBudgetLimitsSecondRequests() {
    List<RecordingCall> calls = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      calls.add(read());
    }
    time.passMillis(50);
    // The budget begins at 100, which is also its most, and grows by ten a second.
    assertThat(streams.last().operations().size()).isEqualTo(100);
    assertThat(calls).allMatch(call -> call.end.isEmpty());
  }
}
