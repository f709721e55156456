package dev.palisade.kv.server.config;

import java.util.List;

/** A setting has a value that a node cannot use. */
public final class InvalidSettingException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private final ConfigKey key;
  private final String why;

  InvalidSettingException(ConfigKey key, String why, String message) {
    super(message);
    this.key = key;
    this.why = why;
  }

  public ConfigKey key() {
    return key;
  }

  /** Whether the value was refused in view of this other setting. */
  public boolean dependsOn(ConfigKey other) {
    return List.of(why.split("[ ,;=]")).contains(other.key())
        || (key == ConfigKey.HEARTBEAT_MILLIS && other == ConfigKey.ELECTION_TIMEOUT_MILLIS);
  }
}
