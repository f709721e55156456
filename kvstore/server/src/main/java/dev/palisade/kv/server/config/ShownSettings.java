package dev.palisade.kv.server.config;

import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The settings of a node as text that may leave the machine: without anything that grants access.
 */
final class ShownSettings {
  private static final String LEFT_OUT = "(left out)";

  /** Settings with such a name are secret as a whole. */
  private static final Pattern SECRET = Pattern.compile("password|secret|token|credential|headers");

  /** The name and the password in an address. */
  private static final Pattern LOGIN = Pattern.compile("(?<=://)[^/\\s]*@");

  private ShownSettings() {}

  /** All settings, a line {@code key=value} each. */
  static String of(Function<ConfigKey, String> values) {
    StringBuilder text = new StringBuilder();
    for (ConfigKey key : ConfigKey.values()) {
      text.append(key.key()).append('=').append(shown(key, values.apply(key))).append('\n');
    }
    return text.toString();
  }

  static String shown(ConfigKey key, String value) {
    if (value.isEmpty()) {
      return value;
    }
    if (SECRET.matcher(key.key()).find()) {
      return LEFT_OUT;
    }
    if (key == ConfigKey.FENCE_COMMAND) { // Its arguments may open a power switch.
      String[] words = value.strip().split(" +", 2);
      return words.length == 1 ? words[0] : words[0] + " " + LEFT_OUT;
    }
    if (key == ConfigKey.BACKUP_TO && value.contains("://")) { // Secrets may have slashes.
      return value.replaceAll("(?<=://).*@|(?<=[?&])(?!endpoint=|region=).+", LEFT_OUT);
    }
    return LOGIN.matcher(value).replaceAll(LEFT_OUT + "@");
  }
}
