package dev.palisade.kv.server;

import dev.palisade.raft.replica.health.Departure;
import dev.palisade.raft.replica.health.HealthMonitor;
import dev.palisade.raft.runtime.RaftNode;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds a stop back until {@link Departure} allows it, and tells operators why. */
final class StopWait {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final long LOOK_MILLIS = 100;
  private static final long FIRST_WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long NEXT_WARNING_NANOS = TimeUnit.MINUTES.toNanos(5);

  private StopWait() {}

  /**
   * @param running empty while the node is down for a repair, or has stopped
   */
  static void await(Supplier<Optional<RaftNode<?>>> running, long mostSeconds)
      throws InterruptedException {
    long now = System.nanoTime();
    long deadline = now + TimeUnit.SECONDS.toNanos(mostSeconds);
    long warnAt = now + FIRST_WARNING_NANOS;
    Departure departure = new Departure(now);
    for (; now - deadline < 0; now = System.nanoTime()) {
      RaftNode<?> node = running.get().orElse(null);
      if (node == null) {
        return;
      }
      HealthMonitor monitor = node.monitor();
      monitor.leaving();
      if (departure.mayGo(node.replica().membership(), monitor.health(), monitor.isReady(), now)) {
        return;
      }
      if (now - warnAt >= 0) {
        warnAt = now + NEXT_WARNING_NANOS;
        LOG.warn(
            "serving on for up to {} s, because the majority needs this node; it waits for {}",
            TimeUnit.NANOSECONDS.toSeconds(deadline - now),
            departure.awaited());
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }
}
