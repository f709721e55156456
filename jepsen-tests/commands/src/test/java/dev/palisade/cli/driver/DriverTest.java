package dev.palisade.cli.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.cli.bench.Workload;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DriverTest {
  private static final DriverPlan PLAN =
      new DriverPlan(List.of(Operation.put, Operation.get), List.of(1, 4), 1, 0, 1, 16, 50);

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @Test
  @Tag("long")
  void everyKeyIsThereBeforeTheFirstMeasurementAndEachLevelIsALine() throws Exception {
    MapStore store = new MapStore();
    Driver.run(PLAN, store, new PrintStream(out, true, StandardCharsets.UTF_8));
    List<String> lines = out.toString(StandardCharsets.UTF_8).lines().toList();
    assertThat(lines).hasSize(4);
    assertThat(lines.get(0)).startsWith("{\"operation\": \"put\", \"in_flight\": 1, ");
    assertThat(lines.get(3)).startsWith("{\"operation\": \"get\", \"in_flight\": 4, ");
    assertThat(store.created).hasSize(50);
    assertThat(store.missed).hasValue(0);
  }

  @Test
  void aSystemThatIsStillStartingIsWaitedFor() throws Exception {
    MapStore store = new MapStore();
    store.refusals.set(3);
    assertThat(Driver.serving(() -> store)).isSameAs(store);
    assertThat(store.created).hasSize(1);
    assertThat(store.closed).isFalse();
  }

  @Test
  void aPlanSurvivesItsWayToTheProcess() {
    assertThat(DriverPlan.of(PLAN.words())).isEqualTo(PLAN);
    assertThatThrownBy(() -> DriverPlan.of(List.of("put", "1")))
        .hasMessageContaining("a plan has 7 words, not 2");
  }

  @Test
  void aFailureIsNamedWithoutTheKeyItMet() {
    assertThat(Driver.reason(new IllegalStateException("KeeperErrorCode = NoNode for /bench-1")))
        .isEqualTo("KeeperErrorCode = NoNode");
    assertThat(Driver.reason(new IllegalStateException())).isEqualTo("IllegalStateException");
  }

  /** Refuses some creations first. */
  private static final class MapStore implements Workload {
    private final Map<String, byte[]> created = new ConcurrentHashMap<>();
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger missed = new AtomicInteger();
    private volatile boolean closed;

    @Override
    public CompletionStage<?> create(byte[] key, byte[] value) {
      if (refusals.getAndDecrement() > 0) {
        return CompletableFuture.failedStage(new IllegalStateException("no leader yet"));
      }
      created.put(text(key), value);
      return CompletableFuture.completedStage(true);
    }

    @Override
    public CompletionStage<?> put(byte[] key, byte[] value) {
      return get(key);
    }

    @Override
    public CompletionStage<?> get(byte[] key) {
      if (!created.containsKey(text(key))) {
        missed.incrementAndGet();
      }
      return CompletableFuture.completedStage(true);
    }

    private static String text(byte[] key) {
      return new String(key, StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
