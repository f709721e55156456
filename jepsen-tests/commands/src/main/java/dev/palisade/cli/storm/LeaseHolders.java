package dev.palisade.cli.storm;

import dev.palisade.cli.rig.PlainNodes;
import dev.palisade.cli.rig.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Clients that hold leases and renew them, on a connection of their own. Thread-safe. */
final class LeaseHolders implements AutoCloseable {
  private static final int LEASES = 40;
  private static final int RENEWALS_PER_SECOND = 40;
  private static final Duration TTL = Duration.ofSeconds(15);

  /** The cluster may still work on what the measurement of its capacity left. */
  private static final long GRANT_SECONDS = 60;

  private final Protocol protocol;
  private final PlainNodes nodes;
  private final List<Long> leases = new CopyOnWriteArrayList<>();
  private final Set<Long> lost = ConcurrentHashMap.newKeySet();
  private final Set<Long> renewing = ConcurrentHashMap.newKeySet();

  LeaseHolders(Protocol protocol, List<String> endpoints) {
    this.protocol = protocol;
    nodes = new PlainNodes(endpoints, false);
  }

  /** Gets the leases. */
  void grant() throws InterruptedException, TimeoutException {
    while (leases.size() < LEASES) {
      try {
        leases.add(
            nodes
                .untilItSucceeds(protocol.grant(TTL), Goodput.PATIENCE_NANOS)
                .get(GRANT_SECONDS, TimeUnit.SECONDS));
      } catch (ExecutionException | TimeoutException e) {
        throw new TimeoutException("the cluster granted no lease within " + GRANT_SECONDS + " s");
      }
    }
  }

  /** Renews each lease once a second, unless its last renewal is still being repeated. */
  void renew(long nanos, Goodput renewals) throws InterruptedException, TimeoutException {
    StormLoad.open(
        RENEWALS_PER_SECOND,
        nanos,
        number -> {
          long lease = leases.get(number % LEASES);
          long began = renewals.began(1);
          if (renewing.add(lease)) {
            var unused =
                nodes
                    .untilItSucceeds(protocol.renew(lease), Goodput.PATIENCE_NANOS)
                    .thenAccept(
                        exists -> {
                          renewing.remove(lease);
                          renewals.answered(began);
                          if (!exists) {
                            lost.add(lease);
                          }
                        });
          }
        });
  }

  /** How many leases ended although their client renewed them. */
  int lost() {
    return lost.size();
  }

  @Override
  public void close() {
    nodes.close();
  }
}
