package dev.palisade.harness.net;

/** A temporary problem of a link. Several at once add up. */
public sealed interface Impairment {
  /** Nothing passes, on open or on new connections. */
  record Cut() implements Impairment {}

  /**
   * Data arrives late.
   *
   * @param millis at least 0
   * @param jitterMillis random deviation from the delay, up or down; the order is kept
   */
  record Delay(int millis, int jitterMillis) implements Impairment {
    public Delay {
      if (millis < 0 || jitterMillis < 0) {
        throw new IllegalArgumentException("a delay of " + millis + "±" + jitterMillis + " ms");
      }
    }
  }

  /**
   * Some packets are lost. A proxy does not see packets, so it delays data for as long as TCP would
   * take to retransmit: 200 ms, doubled for each further loss.
   *
   * @param fraction above 0 and below 1
   */
  record Loss(double fraction) implements Impairment {
    public Loss {
      if (!(fraction > 0 && fraction < 1)) {
        throw new IllegalArgumentException("a loss of " + fraction + " is not between 0 and 1");
      }
    }
  }

  /**
   * Packets of more than {@link #BYTES} are lost, as behind a tunnel with a wrong MTU. A connection
   * hangs at its first large message; connections with only small ones keep working.
   */
  record LargePacketsLost() implements Impairment {
    /** The largest packet that passes. */
    public static final int BYTES = 1_400;
  }

  /**
   * Limited throughput.
   *
   * @param bytesPerSecond at least 1,000
   */
  record Bandwidth(int bytesPerSecond) implements Impairment {
    public Bandwidth {
      if (bytesPerSecond < 1_000) {
        throw new IllegalArgumentException(bytesPerSecond + " bytes/s is below 1000");
      }
    }
  }
}
