package dev.palisade.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ResultTableTest {
  private record Run(String system, long operations, double millis) {}

  private final ResultTable<Run> table =
      new ResultTable<>(List.of(new Run("a|b", 12_000, 1.23456), new Run("etcd", 7, 20)))
          .column("system", "system", Run::system)
          .figure("ops", "%,.0f", Run::operations)
          .millis("p99 ms", "p99_ms", Run::millis)
          .field("is_fast", run -> run.millis() < 10);

  @Test
  void textHasTheColumnsUnderTitlesInCapitals() {
    assertThat(table.text().toString().lines())
        .containsExactly(
            "SYSTEM     OPS  P99 MS", "a|b     12,000    1.23", "etcd         7   20.00");
  }

  @Test
  void markdownAlignsNumbersAndEscapesBars() {
    assertThat(table.markdown().lines())
        .containsExactly(
            "| system | ops | p99 ms |",
            "|---|---:|---:|",
            "| a\\|b | 12,000 | 1.23 |",
            "| etcd | 7 | 20.00 |");
  }

  @Test
  void jsonHasOnlyTheFields() {
    assertThat(table.json().getFirst())
        .hasToString("{\"system\": \"a|b\", \"p99_ms\": 1.235, \"is_fast\": true}");
  }
}
