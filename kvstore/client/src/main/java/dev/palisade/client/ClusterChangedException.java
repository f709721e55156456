package dev.palisade.client;

/**
 * The call names a revision of another cluster than the one that answers now, or one that a restore
 * has dropped. Read the keys again, and decide from what they hold now.
 */
public final class ClusterChangedException extends RefusedException {
  private static final long serialVersionUID = 1L;

  private final boolean restored;

  ClusterChangedException(String message, boolean restored) {
    super(message);
    this.restored = restored;
  }

  /** Whether the cluster that answers was restored from a backup of the earlier one. */
  public boolean restored() {
    return restored;
  }
}
