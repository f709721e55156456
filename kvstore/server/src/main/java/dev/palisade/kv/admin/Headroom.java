package dev.palisade.kv.admin;

import java.util.List;

/**
 * How much of what a node needs is used.
 *
 * @param serving the share of the time in which the threads that serve clients were busy, 0 to 1
 * @param limits the limits that are counts or bytes
 */
public record Headroom(List<Saturation> saturations, double serving, List<LimitUse> limits) {
  /** Without limits. */
  public Headroom(List<Saturation> saturations, double serving) {
    this(saturations, serving, List.of());
  }

  /** The same with these limits. */
  public Headroom with(List<LimitUse> now) {
    return new Headroom(saturations, serving, now);
  }

  /** Before the first measurement. */
  public static final Headroom UNKNOWN = new Headroom(List.of(), 0);

  /**
   * One resource.
   *
   * @param resource "cpu", "disk", "log", "apply", "memory" or "quota"
   * @param used from 0 to 1
   * @param fullInSeconds when it is full if it continues to grow as in the last half hour; -1 if it
   *     does not grow
   */
  public record Saturation(String resource, double used, long fullInSeconds) {}
}
