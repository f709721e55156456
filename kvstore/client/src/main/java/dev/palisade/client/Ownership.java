package dev.palisade.client;

import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.engine.Platform;
import java.util.function.Supplier;

/** The leases, locks and elections of one client. Thread-safe. */
final class Ownership {
  private final KeptLeases kept;
  private final Leases leases;
  private final Locks locks;
  private final Elections elections;

  Ownership(
      Calls calls,
      Supplier<EngineThread> renewals,
      Platform platform,
      LockOfKeys.Deletions deletions) {
    kept = new KeptLeases(calls, renewals, platform);
    leases = new Leases(calls, kept);
    locks = new Locks(calls, kept, deletions);
    elections = new Elections(locks, calls, kept);
  }

  /** See {@link PalisadeClient#leases}. */
  Leases leases() {
    return leases;
  }

  /** See {@link PalisadeClient#locks}. */
  Locks locks() {
    return locks;
  }

  /** See {@link PalisadeClient#elections}. */
  Elections elections() {
    return elections;
  }

  /** See {@link KeptLeases#mayAwaitCaller}. */
  boolean mayAwaitCaller() {
    return kept.mayAwaitCaller();
  }

  /** Ends all leases and tells their holders. */
  void close() {
    kept.close();
  }
}
