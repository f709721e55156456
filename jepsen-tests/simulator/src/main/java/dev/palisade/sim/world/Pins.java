package dev.palisade.sim.world;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Settings that have a given value, whatever a seed draws: {@code pace-millis=0,detectors=0}. */
public record Pins(SortedMap<Setting, Long> values) {
  public static final Pins NONE = new Pins(new TreeMap<>());

  public Pins {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
  }

  /** These settings at their defaults. */
  public static Pins defaults(Setting... settings) {
    TreeMap<Setting, Long> values = new TreeMap<>();
    for (Setting each : settings) {
      values.put(each, each.standard());
    }
    return new Pins(values);
  }

  /**
   * Parses the form of {@link #toString}. The word {@code defaults} stands for all defaults, and a
   * later value replaces an earlier one.
   *
   * @throws IllegalArgumentException if a name or a value is invalid
   */
  public static Pins parse(String text) {
    if (text.isEmpty()) {
      return NONE;
    }
    TreeMap<Setting, Long> values = new TreeMap<>();
    for (String pin : text.split(",", -1)) {
      int equals = pin.indexOf('=');
      if (pin.equals("defaults")) {
        values.putAll(defaults(Setting.values()).values);
      } else if (equals < 0) {
        throw new IllegalArgumentException(
            "invalid setting '" + pin + "'; expected NAME=VALUE or defaults");
      } else {
        Setting setting = Setting.named(pin.substring(0, equals));
        values.put(setting, setting.parse(pin.substring(equals + 1)));
      }
    }
    return new Pins(values);
  }

  /** Both together; where they disagree, the later ones win. */
  public Pins and(Pins later) {
    TreeMap<Setting, Long> both = new TreeMap<>(values);
    both.putAll(later.values);
    return new Pins(both);
  }

  @Override
  public String toString() {
    return values.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(","));
  }
}
