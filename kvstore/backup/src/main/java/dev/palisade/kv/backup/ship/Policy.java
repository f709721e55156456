package dev.palisade.kv.backup.ship;

/**
 * What an archive keeps, and how often it is checked.
 *
 * @param keepMillis every moment that is younger stays restorable
 * @param baseLogBytes a base is due after this much log, or its own size if that is more
 * @param inspectMillis between two listings of what the newest moment needs
 * @param scrubMillis between two readings of every object; 0 for never
 */
public record Policy(long keepMillis, long baseLogBytes, long inspectMillis, long scrubMillis) {
  public static final long INSPECT_MILLIS = 30_000;
}
