package dev.palisade.cli.transfer;

import dev.palisade.cli.base.GlobalOptions;
import java.util.concurrent.TimeUnit;

/** Says every two seconds how many keys are done. Standard output may be a file meanwhile. */
final class Progress {
  private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final GlobalOptions options;
  private final String verb;
  private long shownNanos = System.nanoTime();
  private long keys;

  Progress(GlobalOptions options, String verb) {
    this.options = options;
    this.verb = verb;
  }

  void next() {
    if (++keys % 64 == 0 && System.nanoTime() - shownNanos > EVERY_NANOS) {
      shownNanos = System.nanoTime();
      options.note("%s %,d keys …".formatted(verb, keys));
    }
  }

  long keys() {
    return keys;
  }
}
