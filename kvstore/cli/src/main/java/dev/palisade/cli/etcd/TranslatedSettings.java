package dev.palisade.cli.etcd;

import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.memory.ProcessMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings that etcd's flags stand for, beside those in {@code PALISADE_} variables. A flag
 * wins over such a variable, and the variable over a default.
 */
final class TranslatedSettings {
  /** The bootstrap finds the ids, and {@code PALISADE_TLS} is meant for client commands. */
  private static final List<ConfigKey> NEVER_FROM_VARIABLES =
      List.of(
          ConfigKey.NODE_ID,
          ConfigKey.CLUSTER_ID,
          ConfigKey.MEMBERS,
          ConfigKey.JOIN,
          ConfigKey.TLS);

  private final Map<String, String> environment;
  private final Map<String, String> values = new TreeMap<>();
  private final Map<String, String> sources = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();

  TranslatedSettings(Map<String, String> environment) {
    this.environment = new TreeMap<>(environment);
    NEVER_FROM_VARIABLES.forEach(key -> dropVariable(key, "etcd's flags decide this"));
  }

  void set(ConfigKey key, FlagValue from) {
    set(key, from.text(), from);
  }

  void set(ConfigKey key, Object value, FlagValue from) {
    dropVariable(key, from.source() + " decides this");
    values.put(key.key(), value.toString());
    sources.put(key.key(), "from " + from.source());
  }

  void setDefault(ConfigKey key, Object value) {
    if (!environment.containsKey(key.environmentName()) && !values.containsKey(key.key())) {
      set(key, new FlagValue(value.toString(), "the defaults of 'palisade etcd'"));
    }
  }

  /** etcd accepts the value, so a node that replaces it starts with the nearest one. */
  void setWithin(ConfigKey key, long value, FlagValue from) {
    // 0 would turn the setting off.
    long least = Math.max(1, key.type().range().least());
    long most = key.type().range().most();
    long nearest = Math.clamp(value, least, most);
    if (nearest != value) {
      warn(
          "%s is '%s', but %s must be %d to %d; using %d"
              .formatted(from.source(), from.text(), key.key(), least, most, nearest));
    }
    set(key, nearest, from);
  }

  void warn(String warning) {
    warnings.add(warning);
  }

  List<String> warnings() {
    return warnings;
  }

  Map<String, String> values() {
    return values;
  }

  ServerConfig load(Map<String, String> ids, ProcessMemory memory) {
    Map<String, String> all = new TreeMap<>(values);
    all.putAll(ids);
    try {
      return ServerConfig.load(
          all,
          name -> sources.getOrDefault(name, "from the member's name and URLs"),
          environment,
          Optional.empty(),
          memory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void dropVariable(ConfigKey key, String why) {
    if (environment.remove(key.environmentName()) != null) {
      warn("ignoring variable %s: %s".formatted(key.environmentName(), why));
    }
  }
}
