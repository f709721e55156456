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
 * @param isFrugal whether it saves work at the price of some delay. All holders of locks renew at
 *     once after a failover, and have seconds for that; see {@link #frugal}
 */
public record EngineSettings(
    List<String> endpoints,
    long connectMillis,
    long leaderSilenceMillis,
    long sessionTtlMillis,
    boolean isFrugal) {
  public EngineSettings {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("no endpoint given; give at least one host:port");
    }
  }

  /** The settings of an engine for whose calls a program waits. */
  public EngineSettings(
      List<String> endpoints, long connectMillis, long leaderSilenceMillis, long sessionTtlMillis) {
    this(endpoints, connectMillis, leaderSilenceMillis, sessionTtlMillis, false);
  }

  /**
   * The same for renewals, which need no session. Such an engine looks at its clock less often. If
   * the leader fails, it takes a detour through another node, or else asks one node after the
   * other.
   */
  public EngineSettings frugal() {
    return new EngineSettings(endpoints, connectMillis, leaderSilenceMillis, 0, true);
  }

  boolean usesSessions() {
    return sessionTtlMillis > 0;
  }
}
