package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Limits.Breach;
import org.jspecify.annotations.Nullable;

/** The part of {@link Limits} for quotas. Stateless, thread-safe. */
public final class QuotaLimits {
  public static final int QUOTAS = 1_000;

  /** Quotas that may count the same key: each costs every write of that key. */
  public static final int NESTED = 8;

  /** Keys that one command may count. */
  public static final int KEYS_COUNTED = 10_000;

  private static final int PREFIX_BYTES = 256;

  private QuotaLimits() {}

  /** How the command exceeds the limits, or null. */
  static @Nullable Breach check(Command.QuotaCommand command) {
    int bytes = command.prefix().length;
    if (bytes > PREFIX_BYTES) {
      return Limits.tooLarge(
          "prefix", bytes, PREFIX_BYTES, "quota for a prefix of " + bytes + " bytes");
    }
    return command instanceof Command.SetQuota(_, var limitBytes) && limitBytes < 0
        ? new Breach.Malformed("quota of " + limitBytes + " bytes; give 0 or more")
        : null;
  }
}
