package dev.palisade.sim.world;

import dev.palisade.raft.core.CoreConfig.Timeouts;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A setting that each seed draws. Names, defaults and ranges are those of the server. */
public enum Setting {
  PACE_MILLIS(Timeouts.DEFAULT.paceNanos() / 1_000_000, 20, 0),
  MAX_ELECTION_TIMEOUT_MILLIS(Timeouts.USUAL_CEILING_NANOS / 1_000_000, 60_000, 0),
  KEEP_REVISIONS(100_000, 1_000_000_000_000L, 0),
  BACKUP_BACKLOG_BYTES(1 << 30, 1L << 40, 2_048),
  /**
   * 1 if the failure detectors run. A server cannot switch them off, but they only advise, so no
   * guarantee may depend on them.
   */
  DETECTORS(1, 1, 0);

  private final long standard;
  private final long most;
  private final long alternative;

  Setting(long standard, long most, long alternative) {
    this.standard = standard;
    this.most = most;
    this.alternative = alternative;
  }

  /** The default. */
  public long standard() {
    return standard;
  }

  long draw(Rng rng) {
    return rng.pick(List.of(standard, alternative));
  }

  long parse(String value) {
    if (!value.matches("[0-9]{1,18}") || Long.parseLong(value) > most) {
      throw new IllegalArgumentException(
          "invalid value '" + value + "' of " + this + "; expected 0 to " + most);
    }
    return Long.parseLong(value);
  }

  static Setting named(String name) {
    for (Setting each : values()) {
      if (each.toString().equals(name)) {
        return each;
      }
    }
    String all = Stream.of(values()).map(Setting::toString).collect(Collectors.joining(", "));
    throw new IllegalArgumentException("unknown setting '" + name + "'; expected one of " + all);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
