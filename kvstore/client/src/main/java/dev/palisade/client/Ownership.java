package dev.palisade.client;

import dev.palisade.client.engine.EngineThread;
import dev.palisade.client.engine.Platform;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The leases, locks and elections of one client. Applications get them from {@link PalisadeClient};
 * this class is public so that the simulator can run the same code on a simulated machine.
 * Thread-safe.
 */
public final class Ownership {
  private final KeptLeases kept;
  private final Leases leases;
  private final Locks locks;
  private final Elections elections;

  /**
   * @param calls sends everything but renewals and releases, within a session
   * @param renewals sends renewals and releases, without a session
   * @param timeout how long a call may take
   */
  public Ownership(EngineThread calls, EngineThread renewals, Platform platform, Duration timeout) {
    this(
        Calls.unlimited(calls, timeout, CallbackWatch.NONE),
        () -> renewals,
        platform,
        OutagePolicy.waitSilently(),
        // Without watches, the waiter of an etcd lock asks again after a pause.
        (key, revision, cluster, atMost, then) ->
            platform.after(Math.min(atMost.toMillis(), WatchedDeletions.POLL_MILLIS), then));
  }

  Ownership(
      Calls calls,
      Supplier<EngineThread> renewals,
      Platform platform,
      OutagePolicy outages,
      LockOfKeys.Deletions deletions) {
    kept = new KeptLeases(calls, renewals, platform);
    leases = new Leases(calls, kept);
    locks = new Locks(calls, kept, outages, deletions);
    // A candidate outlasts an outage in every release.
    elections =
        new Elections(new Locks(calls, kept, OutagePolicy.waitSilently(), deletions), calls, kept);
  }

  /** See {@link PalisadeClient#leases}. */
  public Leases leases() {
    return leases;
  }

  /** See {@link PalisadeClient#locks}. */
  public Locks locks() {
    return locks;
  }

  /** See {@link PalisadeClient#elections}. */
  public Elections elections() {
    return elections;
  }

  /** Ends all leases and tells their holders. */
  void close() {
    kept.close();
  }
}
