package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when waiting for a node is pointless, because TLS or the roles keep this client out. One
 * node with wrong files proves nothing, and neither does one attempt during a change.
 */
final class Rejections {
  private static final long LASTING_NANOS = 300_000_000;

  /** When each node first rejected the client. A broken connection may be a rejection too. */
  private final Map<String, Long> sinceNanos = new LinkedHashMap<>();

  private final Set<String> serving = new LinkedHashSet<>();

  /** This node has accepted the client. */
  void accepted(String endpoint) {
    sinceNanos.remove(endpoint);
    serving.add(endpoint);
  }

  /** Forgets everything. */
  void clear() {
    sinceNanos.clear();
    serving.clear();
  }

  /**
   * This node has rejected the client. Returns the error for the waiting calls if it did so before,
   * most of the endpoints do too, and none accepts the client; otherwise null.
   */
  @Nullable Error rejected(
      String endpoint, String reason, Collection<String> endpoints, long nowNanos) {
    serving.remove(endpoint);
    long firstNanos = sinceNanos.computeIfAbsent(endpoint, first -> nowNanos);
    long rejecting = endpoints.stream().filter(sinceNanos::containsKey).count();
    if (nowNanos - firstNanos < LASTING_NANOS
        || 2 * rejecting <= endpoints.size()
        || !serving.isEmpty()) {
      return null;
    }
    return Error.newBuilder()
        .setCode(ErrorCode.UNKNOWN_CALLER)
        .setOutcome(Error.Outcome.REFUSED)
        .setMessage(endpoint + ": " + reason)
        .build();
  }
}
