package dev.palisade.kv.state.keys;

import dev.palisade.kv.access.Interval;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.Store;
import java.util.Locale;

/** Executes the commands of quotas. They make no revision. Not thread-safe. */
public final class QuotaCommands {
  private final Quotas quotas;
  private final Keyspace keyspace;

  public QuotaCommands(Keyspace keyspace) {
    this.quotas = keyspace.quotas();
    this.keyspace = keyspace;
  }

  public Outcome run(Command.QuotaCommand command) {
    return switch (command) {
      case Command.SetQuota(var prefix, var limitBytes) -> set(prefix, limitBytes);
      case Command.RemoveQuota(var prefix) -> remove(prefix);
    };
  }

  /** Every replica counts while it applies, so one command counts only some of the keys. */
  private Outcome set(byte[] prefix, long limitBytes) {
    Quota quota = quotas.find(prefix);
    if (quota == null) {
      if (quotas.size() >= Limits.QUOTAS) {
        return new Outcome.Invalid(
            String.format(
                Locale.ROOT, "limit of %,d quotas reached; remove one first", Limits.QUOTAS));
      }
      if (quotas.depthWith(prefix) > Limits.NESTED_QUOTAS) {
        return new Outcome.Invalid(
            String.format(
                Locale.ROOT,
                "with a quota for prefix %s, some keys would count towards more than %d quotas;"
                    + " remove one of them first",
                Keys.show(prefix),
                Limits.NESTED_QUOTAS));
      }
      quota = new Quota(prefix, limitBytes, 0, prefix);
    }
    Quota counted = countMore(quota.withLimit(limitBytes));
    quotas.set(counted);
    return new Outcome.QuotaSet(counted.usedBytes(), counted.isCounted());
  }

  private Quota countMore(Quota quota) {
    byte[] from = quota.countedBefore();
    if (from == null) {
      return quota;
    }
    long used = quota.usedBytes();
    KeyRange rest = new KeyRange(from, Interval.ofPrefix(quota.prefix()).toExclusive());
    try (VersionScan scan = keyspace.scan(rest, Store.Direction.ASCENDING)) {
      int keys = 0;
      for (Version next = scan.next(); next != null; next = scan.next()) {
        if (keys++ == Limits.QUOTA_KEYS_COUNTED) {
          return new Quota(quota.prefix(), quota.limitBytes(), used, next.key());
        }
        used += Quota.bytesOf(next);
        keyspace.pieces().passedKey();
      }
    }
    return new Quota(quota.prefix(), quota.limitBytes(), used, null);
  }

  private Outcome remove(byte[] prefix) {
    if (quotas.find(prefix) == null) {
      return new Outcome.Invalid("there is no quota for prefix " + Keys.show(prefix));
    }
    quotas.remove(prefix);
    return new Outcome.QuotaRemoved();
  }
}
