package dev.palisade.cli.etcd;

import dev.palisade.kv.server.config.ConfigKey;
import dev.palisade.kv.server.config.InvalidSettingException;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.memory.ProcessMemory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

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
    if (!hasVariable(key) && !values.containsKey(key.key())) {
      set(key, new FlagValue(value.toString(), ServerConfig.DEFAULTS_OF_ETCD));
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

  boolean hasVariable(ConfigKey key) {
    return environment.containsKey(key.environmentName());
  }

  boolean hasPeerCertificateByVariable() {
    return !environment.getOrDefault(ConfigKey.PEER_CERT_FILE.environmentName(), "").isBlank()
        || Boolean.parseBoolean(
            environment.getOrDefault(ConfigKey.PEER_AUTO_TLS.environmentName(), "").strip());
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

  /**
   * Notes each invalid setting and goes on without it, so the result is fit for a node only if
   * there are no findings.
   */
  Optional<ServerConfig> load(Map<String, String> ids, ProcessMemory memory, Findings findings) {
    Map<String, String> all = new TreeMap<>(values);
    all.putAll(ids);
    Map<String, String> variables = new TreeMap<>(environment);
    Set<ConfigKey> missing = EnumSet.noneOf(ConfigKey.class);
    Stream.of(
            ConfigKey.CERT_FILE,
            ConfigKey.TRUSTED_CA_FILE,
            ConfigKey.PEER_CERT_FILE,
            ConfigKey.PEER_TRUSTED_CA_FILE)
        .filter(key -> findings.mention(key.key()))
        .forEach(missing::add);
    while (true) {
      try {
        return Optional.of(
            ServerConfig.load(
                all,
                name -> sources.getOrDefault(name, "from the member's name and URLs"),
                variables,
                Optional.empty(),
                memory));
      } catch (InvalidSettingException e) {
        if (missing.stream().noneMatch(e::dependsOn)) {
          findings.add(e);
        }
        if (e.key().standard() == null || !missing.add(e.key())) {
          return Optional.empty();
        }
        all.remove(e.key().key());
        variables.remove(e.key().environmentName());
      } catch (IOException | IllegalArgumentException e) {
        findings.add(e);
        return Optional.empty();
      }
    }
  }

  private void dropVariable(ConfigKey key, String why) {
    if (environment.remove(key.environmentName()) != null) {
      warn("ignoring variable %s: %s".formatted(key.environmentName(), why));
    }
  }
}
