package dev.palisade.kv.edge.admission;

/**
 * Compares the size of the state with the limit that an operator has set.
 *
 * @param limitBytes 0 for none
 * @param isQuota whether it stands for etcd's quota, which must hold at least that much; otherwise
 *     writes take the state to at most that much, and puts leave some of it to locks and leases
 */
public record StateBudget(long usedBytes, long limitBytes, boolean isQuota) implements SpaceBudget {
  public static final StateBudget NONE = new StateBudget(0, 0, false);

  @Override
  public long roomBytes() {
    return leftBytes() - (isQuota ? 0 : 4 * stepBytes());
  }

  @Override
  public long largestPutBytes() {
    return leftBytes() + (isQuota ? limitBytes / 20 : -3 * stepBytes());
  }

  private long leftBytes() {
    return limitBytes == 0 ? UNLIMITED : limitBytes - usedBytes;
  }

  @Override
  public boolean isExhausted() {
    return leftBytes() + (isQuota ? limitBytes / 10 : 0) <= 0;
  }

  @Override
  public long stepBytes() {
    return limitBytes / 100;
  }

  @Override
  public double share() {
    return limitBytes == 0 ? 0 : (double) usedBytes / limitBytes;
  }

  @Override
  public boolean needsShorterHistory() {
    return share() >= Space.TIGHT_FROM;
  }

  @Override
  public String describe() {
    return "%.0f %% of the state's limit (max-state-bytes) is used: %,d of %,d bytes"
        .formatted(100 * share(), usedBytes, limitBytes);
  }
}
