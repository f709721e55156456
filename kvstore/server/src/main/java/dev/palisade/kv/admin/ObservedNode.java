package dev.palisade.kv.admin;

import dev.palisade.proto.kv.BackupState;
import dev.palisade.proto.kv.Headroom;
import dev.palisade.raft.QueueUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A running node, as the admin port sees it. Thread-safe. */
public interface ObservedNode {
  /** Its figures now; waits for nothing. */
  NodeReadings readings();

  /** How full the queues are that limit the number of their elements; waits for nothing. */
  List<QueueUse> queues();

  /** Whether a write and a read through the path of clients work; may take some seconds. */
  HealthCheck canary();

  /** The figures of its state; may wait a moment for the thread that changes it. */
  StateReadings state();

  /** How much of what it needs is used, as it was last measured. */
  Headroom headroom();

  /** The last moment at which its certificate is valid; empty without TLS. */
  Optional<Instant> certificateExpiresAt();

  /** Empty without a continuous backup. */
  default Optional<BackupState> backup() {
    return Optional.empty();
  }
}
