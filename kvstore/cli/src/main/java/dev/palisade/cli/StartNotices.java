package dev.palisade.cli;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides when systemd hears that a member of etcd's kind is ready: when it serves, as with etcd,
 * or when it has waited some time for other members. An installer that starts one member after the
 * other would otherwise never start the second. Thread-safe.
 */
final class StartNotices {
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Consumer<String> service;
  private OptionalLong missingSinceNanos = OptionalLong.empty();
  private boolean isReady;

  StartNotices(Consumer<String> service) {
    this.service = service;
  }

  /** The conversion of etcd's data may take longer than a unit's usual 90 s. */
  void begin() {
    service.accept("EXTEND_TIMEOUT_USEC=" + TimeUnit.HOURS.toMicros(1) + "\nSTATUS=starting");
  }

  /** The node cannot go on without other members. Call it again while that lasts. */
  synchronized void missesPeers(long nowNanos) {
    missingSinceNanos = OptionalLong.of(missingSinceNanos.orElse(nowNanos));
    if (!isReady && nowNanos - missingSinceNanos.getAsLong() >= PATIENCE_NANOS) {
      isReady = true;
      service.accept("READY=1");
      service.accept("STATUS=waiting for other members");
    }
  }

  /** The bootstrap is over. An election may take this long, so the patience begins after it. */
  synchronized void started(long nowNanos, long electionNanos) {
    missingSinceNanos = OptionalLong.of(nowNanos + electionNanos);
  }

  synchronized void serves() {
    if (!isReady) {
      isReady = true;
      service.accept("READY=1");
    }
    service.accept("STATUS=serving clients");
  }
}
