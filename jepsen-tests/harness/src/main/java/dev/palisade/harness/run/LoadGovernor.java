package dev.palisade.harness.run;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Fits the rate of operations to the machine. If clients take all processor time, nodes start
 * slowly, and faults begin and end late. So the rate falls while this process gets a processor
 * late, and rises again once it is on time. Thread-safe.
 */
final class LoadGovernor implements AutoCloseable {
  private static final long NAP_MILLIS = 50;
  private static final int NAPS = 20;
  private static final double MOST_LATE_MILLIS = 5;
  private static final double MOST_LOAD_OF_A_CORE = 4;
  private static final double DECREASE = 0.7;
  private static final double INCREASE = 1.2;

  /** Other programs may keep the machine busy for ever, and the checks still need operations. */
  private static final double LEAST_PER_SECOND = 30;

  /** Without a majority, clients only search for a leader, and slow down the nodes that start. */
  private static final double PER_SECOND_WITHOUT_MAJORITY = 2;

  private final double mostPerSecond;
  private double perSecond;
  private double lowestPerSecond;
  private boolean hasMajority = true;
  private volatile BooleanSupplier isRecoveryStarved = () -> false;
  private boolean closed;

  LoadGovernor(double mostPerSecond) {
    this.mostPerSecond = mostPerSecond;
    perSecond = mostPerSecond;
    lowestPerSecond = mostPerSecond;
  }

  /** Until then, and once it is closed, the rate is the highest one. */
  void start(BooleanSupplier majorityAnswers) {
    Thread.ofVirtual().name("load-governor").start(() -> measure(majorityAnswers));
  }

  /** While this holds, the rate falls further: clients must not starve the nodes that start. */
  void yieldWhile(BooleanSupplier starved) {
    isRecoveryStarved = starved;
  }

  /** Timers need not show this, because the scheduler favours a thread that has slept. */
  static boolean isMachineStarved() {
    OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
    return machine.getSystemLoadAverage() > MOST_LOAD_OF_A_CORE * machine.getAvailableProcessors();
  }

  synchronized double perSecond() {
    if (closed) {
      return mostPerSecond;
    }
    return hasMajority ? perSecond : Math.min(perSecond, PER_SECOND_WITHOUT_MAJORITY);
  }

  /** For the results; empty if the rate never fell. */
  synchronized Optional<String> note() {
    return lowestPerSecond < mostPerSecond
        ? Optional.of(
            String.format(
                Locale.ROOT,
                "while the machine was busy, the run lowered its rate limit from %,.0f to as few as %,.0f operations a second",
                mostPerSecond,
                lowestPerSecond))
        : Optional.empty();
  }

  /** Timers were this late on average, for about a second. */
  synchronized void adapt(double lateMillis, boolean majorityAnswers) {
    hasMajority = majorityAnswers;
    boolean isStarved = isRecoveryStarved.getAsBoolean();
    double wanted = perSecond * (isStarved || lateMillis > MOST_LATE_MILLIS ? DECREASE : INCREASE);
    double least = isStarved ? PER_SECOND_WITHOUT_MAJORITY : LEAST_PER_SECOND;
    perSecond = Math.min(mostPerSecond, Math.max(least, wanted));
    lowestPerSecond = Math.min(lowestPerSecond, perSecond);
  }

  private void measure(BooleanSupplier majorityAnswers) {
    try {
      while (!isClosed()) {
        long began = System.nanoTime();
        for (int i = 0; i < NAPS; i++) {
          Thread.sleep(NAP_MILLIS);
        }
        adapt(
            (System.nanoTime() - began) / 1e6 / NAPS - NAP_MILLIS, majorityAnswers.getAsBoolean());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    closed = true;
  }
}
