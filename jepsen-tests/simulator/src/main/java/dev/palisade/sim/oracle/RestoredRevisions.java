package dev.palisade.sim.oracle;

/** Keeps {@link Oracle#REVISION_JUMP} across all clusters of a run. Not thread-safe. */
public final class RestoredRevisions {
  private static final long FIFTEEN_DIGITS = 100_000_000_000_000L;

  private long highest;
  private long highestOfEarlierClusters;
  private boolean isLarge;

  /** A new cluster starts from a backup with this revision. */
  public void restored(long revision) {
    highestOfEarlierClusters = highest;
    isLarge = revision >= FIFTEEN_DIGITS;
  }

  /** A replica of the current cluster has applied entries, and is at this revision. */
  public void reached(long revision) {
    if (revision <= highestOfEarlierClusters) {
      throw new Violation(
          Oracle.REVISION_JUMP,
          "a restored cluster is at revision %d, but an earlier one reached %d"
              .formatted(revision, highestOfEarlierClusters));
    }
    if (isLarge != (revision >= FIFTEEN_DIGITS)) {
      throw new Violation(
          Oracle.REVISION_JUMP,
          "the jump must be %s, but the cluster is at revision %d"
              .formatted(isLarge ? "large" : "small", revision));
    }
    highest = Math.max(highest, revision);
  }
}
