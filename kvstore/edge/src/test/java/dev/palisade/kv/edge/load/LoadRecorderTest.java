package dev.palisade.kv.edge.load;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.LoadResponse;
import dev.palisade.proto.kv.SampledCall;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LoadRecorderTest {
  private static final long SECOND = 1_000_000_000;

  private final LoadRecorder load = new LoadRecorder(0);
  private int described;

  @Test
  void fewCallsAreAllKept() {
    for (int i = 0; i < 200; i++) {
      add(0, "k" + i, i % 5);
    }
    assertThat(load.report(SECOND).getSamplesList())
        .hasSize(200)
        .allMatch(call -> call.getStandsFor() == 1);
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Boolean.getBoolean("tests.full") ? 5 : 1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aMillionCallsLeaveASmallSampleWithNearlyTheirSums(int seed) {
    Random random = new Random(seed);
    long hotCalls = 0;
    long listedRows = 0;
    for (int i = 0; i < 1_000_000; i++) {
      if (i % 4 == 0) {
        hotCalls++;
        add(i * 11_000L, "hot", 0);
      } else if (random.nextInt(100) == 0) {
        int rows = 1_000 + random.nextInt(100_000);
        listedRows += rows;
        add(i * 11_000L, "list", rows);
      } else {
        add(i * 11_000L, "k" + i, random.nextInt(3));
      }
    }
    LoadResponse report = load.report(11 * SECOND).build();

    assertThat(report.getSamplesCount()).isLessThan(2_200);
    assertThat(described).as("cheap calls that cost more than a division").isLessThan(20_000);
    assertThat(sum(report, "hot", _ -> 1)).isCloseTo(hotCalls, withinPercentage(15));
    assertThat(sum(report, "list", SampledCall::getRows))
        .isCloseTo(listedRows, withinPercentage(15));
  }

  @Test
  void theLoadIsForgottenAfterTwelveSecondsAndAnExpensiveCallAfterAMinute() {
    add(0, "list", 1_000);

    assertThat(load.report(11 * SECOND).getSamplesCount()).isOne();
    assertThat(load.report(12 * SECOND).getSamplesCount()).isZero();
    assertThat(load.report(59 * SECOND).getExpensiveCount()).isOne();
    assertThat(load.report(60 * SECOND).getExpensiveCount()).isZero();
    assertThat(load.report(86_401 * SECOND).getWindowMillis()).isEqualTo(11_000);
  }

  @Test
  void aLoopDoesNotHideOtherExpensiveCalls() {
    add(0, "once", 500);
    for (int i = 0; i < 50; i++) {
      add(i * SECOND, "loop", 1_000 + i);
    }
    assertThat(load.report(50 * SECOND).getExpensiveList())
        .extracting(SampledCall::getRows)
        .containsExactly(1_049L, 500L);
  }

  @Test
  void aRangeCountsForWhatItsKeysBeginWith() {
    assertThat(subjectOf("pods/", "pods0")).isEqualTo("pods/*");
    assertThat(subjectOf("pods/a/b\0", "pods0")).as("a later page").isEqualTo("pods/*");
    assertThat(subjectOf("pods/a", "pods/x")).isEqualTo("pods/*");
    assertThat(subjectOf("a", "a\0")).isEqualTo("a");
    assertThat(subjectOf("", "\0")).isEqualTo("*");
    assertThat(subjectOf("\0", "\0")).isEqualTo("*");
    assertThat(subjectOf("x".repeat(4_096), "")).isEqualTo("x".repeat(256) + "*");
  }

  private void add(long nanos, String key, long rows) {
    load.add(
        nanos,
        100,
        rows,
        () -> {
          described += rows < 3 ? 1 : 0;
          return SampledCall.newBuilder().setSubject(copyFromUtf8(key));
        });
  }

  private static String subjectOf(String key, String end) {
    SampledCall.Builder call =
        LoadRecorder.describe(
            ClientName.getDefaultInstance(), "range", copyFromUtf8(key), copyFromUtf8(end));
    return call.getSubject().toStringUtf8() + (call.getIsPrefix() ? "*" : "");
  }

  private static double sum(LoadResponse report, String key, ToDoubleFunction<SampledCall> figure) {
    return report.getSamplesList().stream()
        .filter(call -> call.getSubject().toStringUtf8().equals(key))
        .mapToDouble(call -> call.getStandsFor() * figure.applyAsDouble(call))
        .sum();
  }
}
