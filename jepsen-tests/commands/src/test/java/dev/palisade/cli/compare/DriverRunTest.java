package dev.palisade.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.cli.driver.DriverPlan;
import dev.palisade.cli.driver.Measurement;
import dev.palisade.cli.driver.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverRunTest {
  private static final Measurement MEASURED =
      new Measurement(Operation.get, 16, 12_345.6, 0.75, 2.125, 9, 3);
  private static final DriverPlan PLAN =
      new DriverPlan(List.of(Operation.get), List.of(16), 1, 0, 0, 1, 1);

  @TempDir private Path folder = Path.of("");

  @Test
  void aLineIsReadAsItWasWritten() throws IOException {
    assertThat(DriverRun.parse(MEASURED.json().toString())).isEqualTo(MEASURED);
  }

  @Test
  void aLineThatIsNoMeasurementIsShown() {
    assertThatThrownBy(() -> DriverRun.parse("{\"operation\": \"get\"}"))
        .hasMessageContaining("'in_flight' is null, not a number")
        .hasMessageContaining("{\"operation\": \"get\"}");
    assertThatThrownBy(() -> DriverRun.parse("{\"operation\": \"scan\"}"))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> DriverRun.parse("{")).isInstanceOf(IOException.class);
  }

  @Test
  void whatLibrariesPrintBetweenTheLinesIsPassedOver() throws Exception {
    List<Measurement> seen = new ArrayList<>();
    String script = "echo 'Welcome!'; echo '" + MEASURED.json() + "'";
    List<Measurement> all =
        DriverRun.run(List.of("/bin/sh", "-c", script), PLAN, folder, seen::add);
    assertThat(all).containsExactly(MEASURED).isEqualTo(seen);
  }

  @Test
  void aDriverThatFailsSaysWhy() {
    String script = "echo 'no leader within 60 s' >&2; exit 1";
    assertThatThrownBy(
            () -> DriverRun.run(List.of("/bin/sh", "-c", script), PLAN, folder, line -> {}))
        .isInstanceOf(IOException.class)
        .hasMessage("its driver failed: no leader within 60 s");
  }
}
