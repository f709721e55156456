package dev.palisade.harness.generator;

import java.util.function.DoubleSupplier;

/**
 * Another generator, whose operations are spaced by a pace.
 *
 * @param notBefore when the next operation may start, since the start of the run
 */
record Paced(Pace pace, long notBefore, Generator of) implements Generator {
  /** Decides when the next operation may start; immutable. */
  interface Pace {
    /**
     * Called after an operation has started.
     *
     * @param nanos when it started
     * @param allowedFrom when it was allowed to start
     */
    Then after(long nanos, long allowedFrom);
  }

  /** When the next operation may start, and the pace for the one after it. */
  record Then(long notBefore, Pace pace) {}

  static Paced of(Pace pace, Generator of) {
    return new Paced(pace, 0, of);
  }

  @Override
  public Next next(Context context) {
    if (context.nanos() < notBefore) {
      return new Next.Pending(notBefore, this);
    }
    Next next = of.next(context);
    Then then =
        next instanceof Next.Invoke
            ? pace.after(context.nanos(), notBefore)
            : new Then(notBefore, pace);
    return next.withRest(rest -> new Paced(then.pace(), then.notBefore(), rest));
  }

  @Override
  public Generator update(Event event) {
    return new Paced(pace, notBefore, of.update(event));
  }

  /** Equal intervals. Missed operations are not made up for, so there is no burst after a stall. */
  record Even(DoubleSupplier perSecond) implements Pace {
    @Override
    public Then after(long nanos, long allowedFrom) {
      long gapNanos = (long) (1e9 / perSecond.getAsDouble());
      return new Then(Math.max(allowedFrom, nanos - gapNanos) + gapNanos, this);
    }
  }

  /** Random intervals. */
  record Uneven(long seed, long number, long meanNanos) implements Pace {
    @Override
    public Then after(long nanos, long allowedFrom) {
      long gap = Rng.of(seed, number).nextLong(2 * meanNanos + 1);
      return new Then(nanos + gap, new Uneven(seed, number + 1, meanNanos));
    }
  }

  /**
   * Bursts with pauses between them.
   *
   * @param left operations left in this burst
   */
  record Bursts(int size, long pauseNanos, int left) implements Pace {
    @Override
    public Then after(long nanos, long allowedFrom) {
      return left > 1
          ? new Then(nanos, new Bursts(size, pauseNanos, left - 1))
          : new Then(nanos + pauseNanos, new Bursts(size, pauseNanos, size));
    }
  }
}
