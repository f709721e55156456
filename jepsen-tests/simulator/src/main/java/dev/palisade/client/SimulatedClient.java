package dev.palisade.client;

import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.engine.Platform;
import java.time.Duration;

/**
 * The client's own leases, locks and elections on a simulated machine. It lies in the client's
 * package, so that the published jar needs no public type for it.
 */
public final class SimulatedClient {
  private final Calls calls;
  private final Ownership ownership;

  /**
   * @param calls sends everything but renewals and releases, within a session
   * @param renewals sends renewals and releases, without a session
   * @param timeout how long a call may take
   */
  public SimulatedClient(
      EngineThread calls, EngineThread renewals, Platform platform, Duration timeout) {
    this.calls = Calls.unlimited(calls, timeout, CallbackWatch.NONE);
    ownership =
        new Ownership(
            this.calls,
            () -> renewals,
            platform,
            // Without watches, the waiter of an etcd lock asks again after a pause.
            (_, _, _, atMost, then) ->
                platform.after(
                    Math.min(atMost.toMillis(), WatchedDeletions.POLL_MILLIS),
                    () -> then.accept(false)));
  }

  public Txn txn() {
    return new Txn(calls);
  }

  public Leases leases() {
    return ownership.leases();
  }

  public Locks locks() {
    return ownership.locks();
  }

  public Elections elections() {
    return ownership.elections();
  }
}
