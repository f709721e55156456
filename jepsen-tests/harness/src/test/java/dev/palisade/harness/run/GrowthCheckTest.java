package dev.palisade.harness.run;

import static dev.palisade.harness.verdict.CheckResult.Outcome.NOTHING_TO_JUDGE;
import static dev.palisade.harness.verdict.CheckResult.Outcome.UNDECIDED;
import static dev.palisade.harness.verdict.CheckResult.Outcome.VERIFIED;
import static dev.palisade.harness.verdict.CheckResult.Outcome.VIOLATION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.harness.cluster.Resource;
import dev.palisade.harness.verdict.CheckResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrowthCheckTest {
  private final List<Map<String, Long>> samples = new ArrayList<>();

  @Test
  void aLeakOfEachResourceIsAViolation(@TempDir Path folder) throws IOException {
    for (Resource resource : Resource.values()) {
      samples.clear();
      hour(1, _ -> 7, resource, minute -> minute << 20);

      assertThat(judge(folder))
          .extracting(CheckResult::outcome)
          .containsExactly(VIOLATION, VIOLATION);
    }
  }

  @Test
  void aRestartDoesNotHideALeak(@TempDir Path folder) throws IOException {
    hour(1, minute -> minute / 25, Resource.THREADS, minute -> 40 + 2 * (minute % 25));

    assertThat(judge(folder)).extracting(CheckResult::outcome).containsExactly(VIOLATION, VERIFIED);
    assertThat(judge(folder).getFirst().summary())
        .startsWith("n1 grew from 58 to 76 threads in 24 min");
  }

  @Test
  void growthThatSurvivesRestartsIsAViolation(@TempDir Path folder) throws IOException {
    hour(1, minute -> minute, Resource.OPEN_FILES, minute -> 2 * minute);

    assertThat(judge(folder))
        .extracting(CheckResult::outcome)
        .containsExactly(NOTHING_TO_JUDGE, VIOLATION);
  }

  @Test
  void shortLivesWithReusedIdsLeaveNothingToJudge(@TempDir Path folder) throws IOException {
    hour(1, minute -> minute / 10 % 2, Resource.THREADS, _ -> 40);

    assertThat(judge(folder))
        .extracting(CheckResult::outcome)
        .containsExactly(NOTHING_TO_JUDGE, VERIFIED);
  }

  @Test
  void warmUpAndALatePeakAreNoGrowth(@TempDir Path folder) throws IOException {
    hour(1, _ -> 7, Resource.THREADS, minute -> minute > 50 ? 900 : Math.min(10 * minute, 200));

    assertThat(judge(folder)).extracting(CheckResult::outcome).containsExactly(VERIFIED, VERIFIED);
  }

  @Test
  void aNewLeaderMayHoldWhatTheOldOneHeld(@TempDir Path folder) throws IOException {
    hour(1, _ -> 7, Resource.OPEN_FILES, minute -> minute < 40 ? 200 : 50);
    hour(2, _ -> 8, Resource.OPEN_FILES, minute -> minute < 40 ? 50 : 200);

    assertThat(judge(folder)).extracting(CheckResult::outcome).containsExactly(VERIFIED, VERIFIED);
  }

  @Test
  void aResourceThatWasNotMeasuredIsNotVerified(@TempDir Path folder) throws IOException {
    hour(1, _ -> 7, Resource.THREADS, _ -> 40);
    samples.forEach(sample -> sample.remove(Resource.HEAP_BYTES.field()));

    assertThat(judge(folder))
        .extracting(CheckResult::outcome)
        .containsExactly(UNDECIDED, UNDECIDED);
  }

  /** Adds a sample for each minute; the other resources stay the same. */
  private void hour(long node, LongUnaryOperator pid, Resource resource, LongUnaryOperator value) {
    for (long minute = 0; minute <= 60; minute++) {
      Map<String, Long> sample =
          new TreeMap<>(Map.of("node", node, "pid", pid.applyAsLong(minute)));
      sample.put("time", Duration.ofMinutes(minute).toNanos());
      for (Resource each : Resource.values()) {
        sample.put(each.field(), each == resource ? value.applyAsLong(minute) : 1);
      }
      samples.add(sample);
    }
  }

  private List<CheckResult> judge(Path folder) throws IOException {
    List<String> lines = samples.stream().map(JsonText::of).toList();
    return GrowthCheck.judge(Files.write(folder.resolve("usage.jsonl"), lines));
  }
}
