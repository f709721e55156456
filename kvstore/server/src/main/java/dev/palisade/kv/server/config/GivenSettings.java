package dev.palisade.kv.server.config;

import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.MemoryPlan;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** The given values; each is checked against its {@link SettingType} when it is read. */
record GivenSettings(Map<ConfigKey, Given> given) {
  /**
   * A value and where it came from.
   *
   * @param literal the value with the quotes and the comment that it has in a file
   * @param warnings why its author may have meant something else; each follows the name of the
   *     setting
   */
  record Given(String value, String source, String literal, List<String> warnings) {
    Given(String value, String source) {
      this(value, source, value, List.of());
    }
  }

  String text(ConfigKey key) {
    return get(key).value().trim();
  }

  long number(ConfigKey key) {
    try {
      long value = Long.parseLong(text(key));
      requireWithin(key, value, key.type().range().least(), key.type().range().most());
      return value;
    } catch (NumberFormatException e) {
      throw wrong(key, "is not a whole number");
    }
  }

  void requireWithin(ConfigKey key, long value, long least, long most) {
    if (value < least || value > most) {
      throw wrong(key, "is not within %d to %d".formatted(least, most));
    }
  }

  /** The chosen word, spelled as in the declaration. */
  String word(ConfigKey key) {
    List<String> words = ((SettingType.Words) key.type().values()).all();
    for (String word : words) {
      if (word.equalsIgnoreCase(text(key))) {
        return word;
      }
    }
    throw wrong(
        key,
        words.size() == 2
            ? "is neither " + String.join(" nor ", words)
            : "is not one of " + String.join(", ", words));
  }

  boolean isTrue(ConfigKey key) {
    return word(key).equals("true");
  }

  <E extends Enum<E>> E constant(ConfigKey key, Class<E> type) {
    return Enum.valueOf(type, word(key).toUpperCase(Locale.ROOT));
  }

  Path path(ConfigKey key) {
    try {
      return Path.of(text(key));
    } catch (InvalidPathException e) {
      throw wrong(key, "is not a path: " + e.getReason());
    }
  }

  <T> T parsed(ConfigKey key, Function<String, T> parser) {
    String text = text(key);
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw wrong(key, String.valueOf(e.getMessage()));
    }
  }

  Map<Budget, Long> chosenBudgets() {
    Map<Budget, Long> chosen = new EnumMap<>(Budget.class);
    for (ConfigKey key : ConfigKey.values()) {
      if (key.type().overriddenBudget() instanceof Budget budget && !isDefault(key)) {
        chosen.put(budget, number(key));
      }
    }
    return chosen;
  }

  String inForce(ConfigKey key, MemoryPlan memory) {
    Budget budget = key.type().overriddenBudget();
    return budget == null ? get(key).value() : Long.toString(memory.get(budget));
  }

  boolean isDefault(ConfigKey key) {
    return get(key).source().equals("the default");
  }

  Given get(ConfigKey key) {
    Given value = given.get(key);
    if (value == null) {
      throw new IllegalArgumentException(
          "%s is missing; give --%s, %s, or %s= in the file: %s"
              .formatted(
                  key.key(), key.key(), key.environmentName(), key.key(), key.description()));
    }
    return value;
  }

  IllegalArgumentException wrong(ConfigKey key, String why) {
    Given value = get(key);
    return new InvalidSettingException(
        key,
        why,
        "%s '%s' (%s) %s; it is %s"
            .formatted(
                key.key(),
                ShownSettings.shown(key, value.value()),
                value.source(),
                why,
                key.description()));
  }
}
