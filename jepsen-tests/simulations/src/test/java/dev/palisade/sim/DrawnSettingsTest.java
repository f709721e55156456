package dev.palisade.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.world.Pins;
import dev.palisade.sim.world.ServerSettings;
import dev.palisade.sim.world.Setting;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DrawnSettingsTest {
  @ParameterizedTest
  @CsvSource({"1, 1", "20000, 1", "900000000000, 1", "0, 2", "0, 3", "1, 3", "0, 4", "9, 10"})
  void anyRangeOrResidueOfSeedsHasMostlyTheDefaultsAndVariesEverySetting(long from, long step) {
    List<ServerSettings> drawn =
        LongStream.range(0, 1_000)
            .mapToObj(i -> ServerSettings.draw(from + i * step, Pins.NONE))
            .toList();

    assertThat(drawn).filteredOn(ServerSettings.DEFAULT::equals).hasSizeBetween(550, 670);
    for (Setting setting : Setting.values()) {
      assertThat(drawn)
          .filteredOn(each -> each.get(setting) != setting.standard())
          .hasSizeBetween(150, 250);
    }
  }

  @Test
  void aPinChangesNoOtherSetting() {
    for (long seed = 1; seed <= 100; seed++) {
      ServerSettings drawn = ServerSettings.draw(seed, Pins.NONE);
      ServerSettings pinned = ServerSettings.draw(seed, Pins.parse("pace-millis=9"));
      for (Setting each : Setting.values()) {
        assertThat(pinned.get(each)).isEqualTo(each == Setting.PACE_MILLIS ? 9 : drawn.get(each));
      }
    }
  }

  @Test
  void theShownSettingsPinAllOfThem() {
    for (long seed = 1; seed <= 100; seed++) {
      ServerSettings drawn = ServerSettings.draw(seed, Pins.NONE);
      assertThat(ServerSettings.draw(seed + 1, Pins.parse(drawn.toString()))).isEqualTo(drawn);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pace-millis=0",
        "max-election-timeout-millis=0",
        "keep-revisions=0",
        "detectors=0"
      })
  @Tag("long")
  void aSettingReachesTheNodes(String pin) {
    assertThat(traceHash("defaults," + pin)).isNotEqualTo(traceHash("defaults"));
  }

  private static long traceHash(String pins) {
    return Runs.of(Scenario.of(1, Profile.STARVED, Pins.parse(pins))).traceHash();
  }
}
