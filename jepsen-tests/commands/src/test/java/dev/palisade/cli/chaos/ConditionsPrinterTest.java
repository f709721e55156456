package dev.palisade.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.json.JsonFields;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict on two stores that answer all of 100 calls, except for one figure. */
class ConditionsPrinterTest {
  @ParameterizedTest
  @CsvSource({
    "writesAnswered, 80, 100, 0",
    "writesAnswered, 79, 100, 7",
    "writesAnswered, 66, 66, 0",
    "writesAnswered, 0, 0, 7",
    "readsAnswered, 79, 100, 7",
    "crowdAnswered, 79, 100, 7",
    "longestGapNanos, 10000000000, 1, 0",
    "longestGapNanos, 10000000001, 1, 7",
    "medianNanos, 9000000000, 1, 0"
  })
  void palisadeMayBeSlowButMustServe(String figure, long palisade, long etcd, int exitCode) {
    ConditionsPrinter both =
        new ConditionsPrinter(
            List.of("slow"),
            store("verified", Map.of(figure, palisade)),
            store("verified", Map.of(figure, etcd)));

    assertThat(both.exitCode()).isEqualTo(exitCode);
    assertThat(both.text()).endsWith(exitCode == 0 ? "under each condition\n" : "under slow\n");
    assertThat(JsonFields.parse(both.json().toString(), 1).text("verdict", ""))
        .isEqualTo(exitCode == 0 ? "verified" : "violation");
  }

  @ParameterizedTest
  @CsvSource({"violation, verified, 7", "undecided, verified, 8", "verified, violation, 8"})
  void theChecksOfBothRunsCount(String palisade, String etcd, int exitCode) {
    assertThat(
            new ConditionsPrinter(List.of("slow"), store(palisade, Map.of()), store(etcd, Map.of()))
                .exitCode())
        .isEqualTo(exitCode);
  }

  private static ConditionsPrinter.Store store(String verdict, Map<String, Long> figures) {
    Map<String, Long> details = new HashMap<>(figures);
    for (String calls : List.of("writes", "reads", "crowd")) {
      details.put(calls, 100L);
      details.putIfAbsent(calls + "Answered", 100L);
    }
    Map<String, ?> check = Map.of("name", "measured under slow", "details", details);
    return new ConditionsPrinter.Store(
        "store",
        "1",
        new JsonFields(Map.of("verdict", verdict, "checks", List.of(check))),
        Path.of("report.html"));
  }
}
