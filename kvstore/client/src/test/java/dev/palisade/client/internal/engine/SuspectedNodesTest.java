package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.internal.engine.ScriptedStreams.Stream;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.Result;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Stale reads avoid a node that says that it is suspected. */
class SuspectedNodesTest {
  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private final ClientEngine engine =
      new ClientEngine(
          new EngineSettings(List.of("one:1", "two:1", "three:1"), 500, 250_000, 0),
          time,
          new Random(1),
          streams);

  private void read(long hedgeAfterNanos) {
    engine.add(RecordingCall.hedgedGet("k", time.nanoTime() + 2_000_000_000L, hedgeAfterNanos));
    engine.flush();
  }

  private void answerAsSuspected(Stream stream) {
    stream.isSuspected = true;
    stream.answer(
        stream.lastOperation(),
        Result.newBuilder().setGet(GetResponse.newBuilder().setStale(true)));
  }

  @Test
  void readsMoveOnAndStayAtTheLastNodeIfAllAreSuspected() {
    for (int i = 0; i < 5; i++) {
      read(0);
      answerAsSuspected(streams.last());
    }
    assertThat(streams.opened)
        .extracting(stream -> stream.endpoint)
        .containsExactly("one:1", "two:1", "three:1");
    time.passMillis(10_000);
    read(0);
    answerAsSuspected(streams.last());
    assertThat(streams.last().endpoint).as("after ten seconds").isEqualTo("one:1");
  }

  @Test
  void secondRequestsSkipIt() {
    read(1_000_000);
    time.passMillis(1);
    Stream suspected = streams.last();
    answerAsSuspected(suspected);
    for (int i = 0; i < 4; i++) {
      read(1_000_000);
      time.passMillis(1);
    }
    assertThat(suspected.operations()).hasSize(1);
    assertThat(streams.last().operations()).hasSize(4);
  }
}
