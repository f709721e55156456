package dev.palisade.sim.world;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.raft.core.CoreConfig.Timeouts;
import dev.palisade.raft.detect.DetectorSettings;
import java.util.TreeMap;

/**
 * What an operator has configured on all nodes of a run. The simulator does not depend on the
 * server, so {@code SimulatedDefaultsTest} checks that both have the same defaults.
 *
 * @param changed the settings that differ from their defaults
 */
public record ServerSettings(Pins changed) {
  /** What ships. */
  public static final ServerSettings DEFAULT = new ServerSettings(Pins.NONE);

  /** The share of the seeds that draw each setting; the others keep all defaults. */
  private static final double VARIED_CHANCE = 0.4;

  private static final long MILLISECOND = 1_000_000;
  private static final EdgeSettings.Most IN_FLIGHT = new EdgeSettings.Most(20_000, 16 << 20);
  private static final EdgeSettings.Most WAITING = new EdgeSettings.Most(10_000, 2 << 20);
  private static final long MAX_ANSWER_BYTES = 32 << 20;
  private static final long KEEP_SECONDS = 600;

  public ServerSettings {
    TreeMap<Setting, Long> values = new TreeMap<>(changed.values());
    values.entrySet().removeIf(each -> each.getValue() == each.getKey().standard());
    changed = new Pins(values);
  }

  /** Each setting has random numbers of its own, so a pin or a new setting changes no other. */
  public static ServerSettings draw(long seed, Pins pins) {
    TreeMap<Setting, Long> drawn = new TreeMap<>();
    if (Rng.of(seed, "settings vary").chance(VARIED_CHANCE)) {
      for (Setting each : Setting.values()) {
        drawn.put(each, each.draw(Rng.of(seed, "setting " + each)));
      }
    }
    return new ServerSettings(new Pins(drawn).and(pins));
  }

  public long get(Setting setting) {
    return changed.values().getOrDefault(setting, setting.standard());
  }

  public Timeouts timeouts() {
    return Timeouts.DEFAULT
        .paced(get(Setting.PACE_MILLIS) * MILLISECOND)
        .upTo(get(Setting.MAX_ELECTION_TIMEOUT_MILLIS) * MILLISECOND);
  }

  public EdgeSettings edge() {
    return new EdgeSettings(
        IN_FLIGHT,
        WAITING,
        MAX_ANSWER_BYTES,
        maxClockOffsetMillis(),
        get(Setting.KEEP_REVISIONS),
        changed.values().containsKey(Setting.KEEP_REVISIONS) ? 0 : KEEP_SECONDS,
        false,
        ClientLimits.STANDARD);
  }

  /** How far ahead of its clock a replica accepts a remote timestamp. */
  long maxClockOffsetMillis() {
    return DetectorSettings.DEFAULT.maxClockOffsetMillis();
  }

  public boolean runsDetectors() {
    return get(Setting.DETECTORS) == 1;
  }

  /** The text that pins all settings to these values. */
  @Override
  public String toString() {
    return equals(DEFAULT) ? "defaults" : "defaults," + changed;
  }
}
