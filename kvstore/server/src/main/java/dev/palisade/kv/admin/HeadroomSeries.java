package dev.palisade.kv.admin;

import dev.palisade.proto.kv.Headroom;
import dev.palisade.proto.kv.Saturation;
import org.jspecify.annotations.Nullable;

/** Computes the headroom of a node from readings at regular intervals. Not thread-safe. */
public final class HeadroomSeries {
  /**
   * What was measured at one moment. Shares are from 0 to 1; the others are sums since the start of
   * the process.
   *
   * @param cpu how busy the processors of the machine were since the last reading
   * @param logNanos how long the thread that writes the log was busy, including waits for the disk
   * @param applyNanos how long the thread that applies entries was busy
   * @param servingNanos the processor time of the threads that serve clients
   * @param disk the fuller one of the disk and the state's limit
   * @param diskFilled the same on a scale that grows evenly with the bytes
   * @param memory the fuller one of the limits for operations in flight and for unread answers
   * @param quota the fullest quota
   */
  public record Reading(
      long atNanos,
      double cpu,
      long logNanos,
      long applyNanos,
      long servingNanos,
      double disk,
      double diskFilled,
      double memory,
      double quota) {}

  private final FillForecast disk = new FillForecast();
  private final FillForecast quota = new FillForecast();
  private @Nullable Reading last;

  /** The headroom since the last reading; empty after the first one. */
  public Headroom next(Reading now) {
    Reading before = last;
    last = now;
    long diskFull = disk.observe(now.atNanos(), now.diskFilled());
    long quotaFull = quota.observe(now.atNanos(), now.quota());
    if (before == null || now.atNanos() <= before.atNanos()) {
      return Headroom.getDefaultInstance();
    }
    double nanos = now.atNanos() - before.atNanos();
    return Headroom.newBuilder()
        .addSaturations(work("cpu", now.cpu()))
        .addSaturations(saturation("disk", now.disk(), diskFull))
        .addSaturations(work("log", (now.logNanos() - before.logNanos()) / nanos))
        .addSaturations(work("apply", (now.applyNanos() - before.applyNanos()) / nanos))
        .addSaturations(work("memory", now.memory()))
        .addSaturations(saturation("quota", now.quota(), quotaFull))
        .setServing(share((now.servingNanos() - before.servingNanos()) / nanos))
        .build();
  }

  /**
   * Work follows the load and does not add up, so that its growth says nothing about the future.
   */
  private static Saturation work(String resource, double used) {
    return saturation(resource, used, FillForecast.NEVER);
  }

  private static Saturation saturation(String resource, double used, long fullInSeconds) {
    return Saturation.newBuilder()
        .setResource(resource)
        .setUsed(share(used))
        .setFullInSeconds(fullInSeconds)
        .build();
  }

  private static double share(double used) {
    return Math.clamp(used, 0, 1);
  }
}
