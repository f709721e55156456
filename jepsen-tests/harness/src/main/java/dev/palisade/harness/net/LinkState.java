package dev.palisade.harness.net;

import java.util.ArrayList;
import java.util.List;

/**
 * The combined impairments of one directed link of a proxied network. Thread-safe; pumps read it
 * for every piece of data.
 */
final class LinkState {
  /** All current impairments combined. */
  record Sum(boolean cut, int delayMillis, int jitterMillis, double loss, int bytesPerSecond) {
    static final Sum NONE = new Sum(false, 0, 0, 0, Integer.MAX_VALUE);

    boolean isSlow() {
      return delayMillis > 0 || jitterMillis > 0 || loss > 0;
    }

    boolean isNarrow() {
      return bytesPerSecond < Integer.MAX_VALUE;
    }

    private Sum and(Impairment impairment) {
      return switch (impairment) {
        case Impairment.Cut() -> new Sum(true, delayMillis, jitterMillis, loss, bytesPerSecond);
        case Impairment.LargePacketsLost() -> this; // Depends on each piece; see awaitRoomFor.
        case Impairment.Delay(int millis, int jitter) ->
            new Sum(cut, delayMillis + millis, jitterMillis + jitter, loss, bytesPerSecond);
        case Impairment.Loss(double fraction) ->
            new Sum(
                cut, delayMillis, jitterMillis, 1 - (1 - loss) * (1 - fraction), bytesPerSecond);
        case Impairment.Bandwidth(int bytes) ->
            new Sum(cut, delayMillis, jitterMillis, loss, Math.min(bytesPerSecond, bytes));
      };
    }
  }

  private final List<Impairment> impairments = new ArrayList<>();
  private volatile Sum sum = Sum.NONE;
  private long timesHeldUp;

  synchronized void noteHeldUp() {
    timesHeldUp++;
  }

  synchronized long timesHeldUp() {
    return timesHeldUp;
  }

  Sum sum() {
    return sum;
  }

  synchronized void add(Impairment impairment) {
    impairments.add(impairment);
    addUp();
  }

  synchronized void remove(Impairment impairment) {
    impairments.remove(impairment);
    addUp();
  }

  private void addUp() {
    Sum all = Sum.NONE;
    for (Impairment each : impairments) {
      all = all.and(each);
    }
    sum = all;
    notifyAll();
  }

  /** Blocks until the link lets data pass. */
  void awaitOpen() throws InterruptedException {
    if (sum.cut()) {
      noteHeldUp();
      synchronized (this) {
        while (sum.cut()) {
          wait();
        }
      }
    }
  }

  /** Blocks until the link lets a piece of this size pass. */
  void awaitRoomFor(int bytes) throws InterruptedException {
    if (bytes > Impairment.LargePacketsLost.BYTES) {
      synchronized (this) {
        while (impairments.contains(new Impairment.LargePacketsLost())) {
          wait();
        }
      }
    }
  }
}
