package dev.palisade.sim.world;

/**
 * What the nodes do about the verdicts of their detectors, apart from handing leadership over.
 *
 * @param warnsClients whether a suspected node tells its clients so
 * @param evictAfterNanos after this silence, a spare replaces a voter; 0 for never
 */
public record Reactions(boolean warnsClients, long evictAfterNanos) {
  /** The verdicts are only shown. */
  public static final Reactions NONE = new Reactions(false, 0);

  /** What a server does by default. */
  public static final Reactions DEFAULT = new Reactions(true, 0);
}
