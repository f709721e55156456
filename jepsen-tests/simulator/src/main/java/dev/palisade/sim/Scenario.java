package dev.palisade.sim;

import dev.palisade.sim.fault.Profile;
import dev.palisade.sim.world.Pins;
import dev.palisade.sim.world.ServerSettings;

/** All that determines a run. */
public record Scenario(long seed, Profile profile, ServerSettings settings) {
  /** With the settings that the seed draws, apart from those that the profile or a pin fixes. */
  public static Scenario of(long seed, Profile profile, Pins pins) {
    return new Scenario(seed, profile, ServerSettings.draw(seed, profile.needs().and(pins)));
  }

  /** The command that repeats the run. */
  public String replayCommand() {
    return "palisade sim replay --profile %s --seed %s --set %s --trace"
        .formatted(profile, seed, settings);
  }
}
