package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.KeepAliveResponse;
import dev.palisade.proto.kv.OpenSessionResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** When a client keeps its session alive, acknowledges answers, and closes the session. */
class SessionKeeperTest {
  private static final long TTL_MILLIS = 60_000;

  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private final ClientEngine engine =
      new ClientEngine(
          new EngineSettings(List.of("one:1"), 500, 250_000, TTL_MILLIS),
          time,
          new Random(1),
          streams);
  private final List<Operation> keepAlives = new ArrayList<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  @Test
  void anIdleClientSendsAKeepAliveAfterEachThirdOfTheSessionsTime() {
    put(1);

    pass(TTL_MILLIS / 3 - 100);
    assertThat(keepAlives).isEmpty();
    pass(TTL_MILLIS / 3 + 200);
    int sent = keepAlives.size();
    assertThat(sent).isPositive();
    pass(TTL_MILLIS);
    assertThat(keepAlives).hasSize(sent + 3);
  }

  @Test
  void mutationsReplaceKeepAlives() {
    for (int i = 0; i < 12; i++) {
      put(1);
      pass(TTL_MILLIS / 6);
    }

    assertThat(keepAlives).isEmpty();
  }

  @Test
  void sixteenAnswersAreAcknowledgedSoonEachTime() {
    put(16);
    pass(200);
    put(16);
    pass(200);

    assertThat(keepAlives)
        .extracting(each -> each.getKeepAlive().getAcknowledgedBelow())
        .containsExactly(17L, 33L);
  }

  @Test
  void fewerAnswersWaitForTheNextKeepAlive() {
    put(15);
    pass(1_000);

    assertThat(keepAlives).isEmpty();
  }

  @Test
  void closingEndsTheSessionAndWaitsForTheEndOfTheStream() {
    put(1);

    engine.close(() -> isClosed.set(true));

    assertThat(streams.last().lastOperation().getCloseSession().getSession()).isEqualTo(7);
    assertThat(streams.last().halfClosed).isTrue();
    assertThat(isClosed).isFalse();
    streams.last().breakOff();
    assertThat(isClosed).isTrue();
  }

  @Test
  void aClientWithoutASessionIsClosedAtOnce() {
    engine.close(() -> isClosed.set(true));

    assertThat(isClosed).isTrue();
  }

  private void put(int count) {
    for (int i = 0; i < count; i++) {
      engine.add(RecordingCall.put("k", time.nanoTime() + 2_000_000_000));
    }
    engine.flush();
    pass(30);
  }

  /** The leader answers everything within 10 ms. */
  private void pass(long millis) {
    for (long at = 0; at < millis; at += 10) {
      time.passMillis(10);
      List<Operation> received = streams.last().operations();
      streams.last().batches.clear();
      received.forEach(this::answer);
    }
  }

  private void answer(Operation operation) {
    Result.Builder result = Result.newBuilder();
    if (operation.hasOpenSession()) {
      result.setOpenSession(
          OpenSessionResponse.newBuilder().setSession(7).setTtlMillis(TTL_MILLIS));
    } else if (operation.hasKeepAlive()) {
      keepAlives.add(operation);
      result.setKeepAlive(KeepAliveResponse.getDefaultInstance());
    } else {
      result.setPut(PutResponse.getDefaultInstance());
    }
    streams.last().answer(operation, result);
  }
}
