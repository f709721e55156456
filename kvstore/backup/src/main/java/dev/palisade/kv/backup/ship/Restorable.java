package dev.palisade.kv.backup.ship;

/**
 * Moments that an archive can restore, without a gap.
 *
 * @param index of the entry of the newest one; 0 if there is none
 */
public record Restorable(long fromHlc, long hlc, long index) {
  public static final Restorable NOTHING = new Restorable(0, 0, 0);
}
