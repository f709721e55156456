package dev.palisade.cli.rig;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/** How long something took in each trial, if it happened at all. Not thread-safe. */
public final class Times {
  private final List<Long> nanos = new ArrayList<>();
  private int trials;

  /** One more trial; empty if it did not happen there. */
  public void add(OptionalLong took) {
    trials++;
    took.ifPresent(nanos::add);
    Collections.sort(nanos);
  }

  public int trials() {
    return trials;
  }

  /** The trials in which it happened within this time. */
  public long within(Duration limit) {
    return nanos.stream().filter(each -> each <= limit.toNanos()).count();
  }

  /** The times in seconds, ascending. */
  public List<Double> seconds() {
    return nanos.stream().map(each -> each / 1e9).toList();
  }

  /** For example {@code 19 of 20, half within 2.1 s, all within 4.0 s}. */
  @Override
  public String toString() {
    String count = nanos.size() + " of " + trials;
    return nanos.isEmpty()
        ? count
        : String.format(
            Locale.ROOT,
            "%s, half within %.1f s, all within %.1f s",
            count,
            nanos.get((nanos.size() - 1) / 2) / 1e9,
            nanos.getLast() / 1e9);
  }
}
