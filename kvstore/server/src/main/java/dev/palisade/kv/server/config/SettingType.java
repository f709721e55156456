package dev.palisade.kv.server.config;

import dev.palisade.kv.server.memory.Budget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The values that a setting takes.
 *
 * @param standard the default; null if the setting is required
 */
public record SettingType(Values values, @Nullable String standard) {
  sealed interface Values {}

  /** Whole numbers, including both ends. With a budget, they override that of the memory plan. */
  public record Range(long least, long most, @Nullable Budget budget) implements Values {}

  /** These words, in upper or lower case. */
  record Words(List<String> all) implements Values {}

  /** Any text; {@link GivenPaths} resolves that of files and folders. */
  enum Text implements Values {
    PLAIN,
    FILE,
    FOLDER
  }

  static final SettingType TEXT = new SettingType(Text.PLAIN, null);
  static final SettingType FILE = new SettingType(Text.FILE, null);
  static final SettingType FOLDER = new SettingType(Text.FOLDER, null);

  static SettingType number(long least, long most) {
    return new SettingType(new Range(least, most, null), null);
  }

  /** Its default is the budget of a node of 640 MiB. */
  static SettingType budget(Budget budget, long least, long most) {
    return new SettingType(new Range(least, most, budget), Long.toString(budget.at(0)));
  }

  static SettingType oneOf(String... words) {
    return new SettingType(new Words(List.of(words)), null);
  }

  static SettingType flag(boolean standard) {
    return oneOf("true", "false").byDefault(standard);
  }

  SettingType byDefault(Object value) {
    return new SettingType(values, value.toString());
  }

  SettingType orEmpty() {
    return byDefault("");
  }

  /** Only a number has one. */
  public Range range() {
    return (Range) values;
  }

  @Nullable Budget overriddenBudget() {
    return values instanceof Range range ? range.budget() : null;
  }

  /** For example "1 to 50" or "text or json"; empty for any text. */
  String allowed() {
    return switch (values) {
      case Range range -> range.least() + " to " + range.most();
      case Words(var all) ->
          String.join(", ", all.subList(0, all.size() - 1)) + " or " + all.getLast();
      case Text _ -> "";
    };
  }
}
