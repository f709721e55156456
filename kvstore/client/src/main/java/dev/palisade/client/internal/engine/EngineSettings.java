package dev.palisade.client.internal.engine;

import java.util.List;

/**
 * The settings of an engine.
 *
 * @param endpoints the client ports of nodes as host:port, at least one; the first is tried first
 * @param connectMillis how long an attempt to connect may take
 * @param leaderSilenceMillis how long the leader may be silent while calls wait, before the engine
 *     asks other nodes
 * @param sessionTtlMillis how long a session lives without a message; 0 for no sessions
 */
public record EngineSettings(
    List<String> endpoints, long connectMillis, long leaderSilenceMillis, long sessionTtlMillis) {
  public EngineSettings {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("no endpoint given; give at least one host:port");
    }
  }

  boolean usesSessions() {
    return sessionTtlMillis > 0;
  }
}
