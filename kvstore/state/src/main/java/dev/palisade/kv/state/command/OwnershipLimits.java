package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Limits.Breach;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The part of {@link Limits} for the commands of leases and locks. Stateless, thread-safe. */
final class OwnershipLimits {
  private OwnershipLimits() {}

  /** How the command exceeds the limits, or null. */
  static @Nullable Breach check(Command.LeaseCommand command) {
    return switch (command) {
      case Command.GrantLease(var ttlMillis) ->
          ttlMillis < 1 || ttlMillis > Limits.MOST_LEASE_MILLIS
              ? new Breach.Malformed(
                  String.format(
                      Locale.ROOT,
                      "invalid lease of %d ms; expected 1 to %d ms",
                      ttlMillis,
                      Limits.MOST_LEASE_MILLIS))
              : null;
      case Command.RenewLeases(var leases) -> tooMany(leases.size());
      case Command.CheckpointLeases(_, var leases) ->
          Limits.first(
              tooMany(leases.size()),
              checkOrder(leases.stream().map(Command.Remaining::lease).toList()));
      case Command.ExpireLeases(_, var leases) ->
          Limits.first(
              tooMany(leases.size()),
              checkOrder(leases.stream().map(Command.Expiring::lease).toList()));
      case Command.RevokeLease(_) -> null;
    };
  }

  /** How the command exceeds the limits, or null. */
  static @Nullable Breach check(Command.LockCommand command) {
    return switch (command) {
      case Command.Acquire acquire -> {
        Breach breach =
            Limits.first(
                Limits.checkFenceName(acquire.lock()), Limits.checkHolder(acquire.holder()));
        yield Limits.first(breach, checkShare(acquire.share()));
      }
      case Command.Leave(var lock, _) -> Limits.checkFenceName(lock);
      case Command.Proclaim(var guard, var value) ->
          value.length > Limits.PROCLAIMED_BYTES
              ? Limits.tooLarge(
                  "value",
                  value.length,
                  Limits.PROCLAIMED_BYTES,
                  "proclaimed value of " + value.length + " bytes; store it under a key")
              : Limits.checkGuard(guard);
    };
  }

  private static @Nullable Breach checkShare(LockShare share) {
    long permits = share.permits();
    long limit = share.limit();
    if (share.mode() != LockShare.Mode.PERMITS) {
      return permits != 0 || limit != 0
          ? new Breach.Malformed(
              String.format(
                  Locale.ROOT,
                  "%d of %d permits for a lock that is not a semaphore; leave both out",
                  permits,
                  limit))
          : null;
    }
    return permits < 1 || permits > limit
        ? new Breach.Malformed(
            String.format(
                Locale.ROOT,
                "%d of %d permits; give a limit, and 1 to that many permits",
                permits,
                limit))
        : null;
  }

  private static @Nullable Breach tooMany(int leases) {
    return Limits.tooMany("leases", leases, Limits.LEASES_AT_ONCE);
  }

  /** A lease must not occur twice. */
  private static @Nullable Breach checkOrder(List<Long> leases) {
    long before = 0;
    for (long lease : leases) {
      if (lease <= before) {
        return new Breach.Malformed(
            "lease " + lease + " comes after lease " + before + "; expected ascending ids");
      }
      before = lease;
    }
    return null;
  }
}
