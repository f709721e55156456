package dev.palisade.client.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.CallListener;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RefusedException;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.Result;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PalisadeClientMetricsTest {
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final PalisadeCallMetrics calls = new PalisadeCallMetrics();

  @Test
  void callsAreTimedByKindAndEnd() {
    calls.bindTo(meters);
    Operation put = Operation.newBuilder().setPut(PutRequest.getDefaultInstance()).build();
    CallListener.End end = calls.began(put);
    end.ended(Result.getDefaultInstance(), null);
    assertThat(
            meters
                .get("palisade.client.calls")
                .tags("operation", "put", "outcome", "ok", "error", "none")
                .timer()
                .count())
        .isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aClientThatReachesNobodyShowsNoClosedCircuitAndItsRefusedCall() {
    calls.bindTo(meters);
    try (PalisadeClient client =
        PalisadeClient.builder()
            .endpoints("127.0.0.1:1")
            .timeout(Duration.ofSeconds(2))
            .onCalls(calls)
            .build()) {
      new PalisadeClientMetrics(client).bindTo(meters);
      assertThatThrownBy(() -> client.get("a")).isInstanceOf(RefusedException.class);
      assertThat(meters.get("palisade.client.circuits").tag("state", "closed").gauge().value())
          .isZero();
      assertThat(
              meters.get("palisade.client.circuits").gauges().stream()
                  .mapToDouble(Gauge::value)
                  .sum())
          .as("open, or half open while the client tries again")
          .isEqualTo(1);
      assertThat(
              meters
                  .get("palisade.client.calls")
                  .tags("operation", "get", "outcome", "refused")
                  .timer()
                  .count())
          .isEqualTo(1);
      assertThat(meters.get("palisade.client.sessions").functionCounter().count()).isZero();
      assertThat(meters.get("palisade.client.retries").functionCounter().count()).isZero();
      assertThat(meters.get("palisade.client.throttled").functionCounter().count()).isZero();
    }
  }
}
