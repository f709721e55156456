package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Times in milliseconds since the renewal was sent, on both clocks. */
final class LeaseWindowTest {
  private static final long MILLIS = 1_000_000;
  private static final long ORIGIN = -7_000 * MILLIS; // System.nanoTime may begin below zero.
  private static final long EPOCH = 1_700_000_000_000L * MILLIS;

  private static ClockReading at(long monotonicMillis, long wallMillis) {
    return new ClockReading(ORIGIN + monotonicMillis * MILLIS, EPOCH + wallMillis * MILLIS);
  }

  private static LeaseWindow window(long ttlMillis) {
    return new LeaseWindow(at(0, 0), ttlMillis * MILLIS);
  }

  @ParameterizedTest(name = "TTL {0}: after {1} ms, {2} ms by the wall clock: {3} ms left, {4}")
  @CsvSource({
    "10000,     0,     0,  9900, ",
    "10000,  3333,  3333,  6567, ",
    "10000,  9899,  9899,     1, ",
    "10000,  9900,  9900,     0, NOT_RENEWED",
    "10000, 60000, 60000,     0, NOT_RENEWED",
    "  100,    98,    98,     1, ",
    "  100,    99,    99,     0, NOT_RENEWED",
    // The machine slept for half a second: the store counted that time, so the holder does too.
    "10000,  5000,  5500,  4400, ",
    "10000,  9450,  9950,     0, NOT_RENEWED",
    "  100,    10,   510,     0, NOT_RENEWED",
    "10000,  1000,  2001,  7899, ",
    // It slept for longer, or somebody set its clock.
    "10000,   500,  1501,     0, CLOCK_JUMPED",
    "10000,   500, 90000,     0, CLOCK_JUMPED",
    // A wall clock that was set back gives no time.
    "10000,  5000, -3000,  4900, ",
    "10000,  9900, -3000,     0, NOT_RENEWED",
    // A day with a clock that is adjusted by 500 parts in a million is no jump.
    "864000000, 86400000, 86443200, 768916800, ",
  })
  void theHolderIsSureOfItsLeaseForLessTimeThanTheStoreKeepsIt(
      long ttl, long monotonic, long wall, long remaining, LeaseLoss loss) {
    ClockReading now = at(monotonic, wall);
    assertThat(window(ttl).remainingNanos(now)).isEqualTo(remaining * MILLIS);
    assertThat(window(ttl).lossAt(now)).isEqualTo(loss);
  }

  @ParameterizedTest
  @CsvSource({"2", "1000", "30000", "315360000000"})
  void thereIsTimeForTwoMoreRenewalsBeforeTheWindowEnds(long ttl) {
    LeaseWindow window = window(ttl);
    long sent = window.sent().monotonicNanos();
    long pause = window.renewalNanos() - sent;
    assertThat(pause).isPositive();
    assertThat(sent + 2 * pause).isLessThan(window.safeUntilNanos());
  }
}
