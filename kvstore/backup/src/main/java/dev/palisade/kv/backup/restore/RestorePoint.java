package dev.palisade.kv.backup.restore;

/** A moment of a cluster: the state after its last entry up to a time, or at a revision. */
public record RestorePoint(long hlc, long revision) {
  private static final long ANY = Long.MAX_VALUE;

  public static RestorePoint atTime(long hlc) {
    return new RestorePoint(hlc, ANY);
  }

  public static RestorePoint atRevision(long revision) {
    return new RestorePoint(ANY, revision);
  }

  public boolean isTime() {
    return hlc != ANY;
  }
}
