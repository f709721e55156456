package dev.palisade.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.driver.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResultsTest {
  @Test
  void theMedianIsTheMiddleOrTheMeanOfTheTwoInTheMiddle() {
    assertThat(Results.median(List.of(9.0, 1.0, 3.0))).isEqualTo(3);
    assertThat(Results.median(List.of(9.0, 1.0, 3.0, 5.0))).isEqualTo(4);
    assertThat(Results.median(List.of())).isZero();
  }

  @Test
  void rowsHaveTheMedianOfTheRoundsAndTheirSpread() {
    Results results = Samples.results();
    Results.Row row = results.rows("palisade", Operation.put).getFirst();
    assertThat(row.inFlight()).isEqualTo(1);
    assertThat(row.operationsPerSecond()).isEqualTo(1_000);
    assertThat(row.lowest()).isEqualTo(900);
    assertThat(row.highest()).isEqualTo(2_000);
    assertThat(row.p99Millis()).isEqualTo(4);
    assertThat(row.errors()).isEqualTo(3);
  }

  @Test
  void theRatioIsPalisadesThroughputByTheOthersAtTheSameLevel() {
    Results results = Samples.results();
    assertThat(results.rows())
        .extracting(row -> row.system() + " " + row.inFlight() + " " + results.ratio(row))
        .containsExactly(
            "palisade 1 OptionalDouble[1.0]",
            "etcd 1 OptionalDouble[2.0]",
            "palisade 64 OptionalDouble[1.0]",
            "etcd 64 OptionalDouble[0.5]");
  }

  @Test
  void aLevelThatPalisadeDidNotRunHasNoRatio() {
    Results results = new Results("palisade");
    results.add("etcd", List.of(Samples.puts(4, 100, 1)));
    assertThat(results.ratio(results.rows().getFirst())).isEmpty();
  }
}
