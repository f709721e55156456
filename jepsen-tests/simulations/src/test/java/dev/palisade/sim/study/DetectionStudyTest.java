package dev.palisade.sim.study;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.GrayFault;
import dev.palisade.sim.study.DetectionTrial.Result;
import dev.palisade.sim.study.DetectionTrial.Setup;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class DetectionStudyTest {
  private static final long TEN_SECONDS = 10_000_000_000L;

  @ParameterizedTest
  @EnumSource(
      names = {
        "SLOW_DISK",
        "LOSSY_LINK",
        "PAUSES",
        "CLOCK_AHEAD",
        "HEARTBEATS_ONLY",
        "SLOW_ENTRIES",
        "CLIENTS_IGNORED",
        "TLS_FAILS",
        "DNS_FAILS"
      })
  void aPartialFailureIsNamedWithinTenSecondsAndNobodyElseIsAccused(GrayFault.Kind kind) {
    Result ours = run(new Setup(kind, 3, 2, 1, DetectionTrial.WATCHED_NANOS));
    assertThat(ours.namedNanos).as("%s", kind).isBetween(0L, TEN_SECONDS);
    assertThat(ours.falselyAccused).isEmpty();
  }

  @Test
  void nobodyIsAccusedInABusyHealthyCluster() {
    Result ours = run(new Setup(null, 5, 20, 1, 6 * TEN_SECONDS));
    assertThat(ours.falselyAccused).isEmpty();
  }

  private static Result run(Setup setup) {
    return Objects.requireNonNull(DetectionTrial.run(setup).get(DetectorKind.PALISADE));
  }
}
