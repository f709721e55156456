package dev.palisade.kv.state.prefixes;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers what a prefix holds and how it grows, and decides how much work that may take.
 *
 * <p>A call counts for a little over a second at most. If that is not enough, the caller asks
 * again, and the count continues on the next view. So no view stays open for long, and the work
 * ends when the caller leaves. Results are reused for a multiple of the time that they took. Not
 * thread-safe.
 */
public final class PrefixTree {
  public static final int MOST_PREFIXES = 8;

  private static final long CALL_MILLIS = 1_400;

  /** A page that stays open keeps a processor counting for 1/200 of the time. */
  private static final int REUSE_FACTOR = 200;

  /** A count that nobody has continued for so long starts again. */
  private static final long ABANDONED_MILLIS = 10_000;

  private final LongSupplier monotonicMillis;

  /** The least recently used first. */
  private final LinkedHashMap<ByteBuffer, Opened> opened = new LinkedHashMap<>();

  /**
   * @param sizes null until the keys are counted
   * @param hasHistory whether the sizes include all of the history
   * @param ageMillis since the sizes were counted
   * @param isCounting whether the next call continues a count
   * @param countedKeys how far that count is
   * @param growth has the same children as the sizes
   */
  public record Report(
      @Nullable Sizes sizes,
      boolean hasHistory,
      long ageMillis,
      boolean isCounting,
      long countedKeys,
      Growth growth) {}

  public PrefixTree(LongSupplier monotonicMillis) {
    this.monotonicMillis = monotonicMillis;
  }

  /** The next report of this prefix reuses no result. A count that is under way continues. */
  public void expire(byte[] prefix) {
    Opened known = opened.get(ByteBuffer.wrap(prefix));
    if (known != null) {
      known.sizes = null;
      known.hasHistory = false;
      known.growth = null;
    }
  }

  public Report report(PrefixReader reader, byte[] prefix, long wallMillis, long windowMillis) {
    ByteBuffer key = ByteBuffer.wrap(prefix);
    // It is put back only if the reads succeed: a count that failed halfway cannot continue.
    Opened known = Objects.requireNonNullElseGet(opened.remove(key), () -> new Opened(prefix));
    known.count(reader);
    Report report = known.report(known.growth(reader, wallMillis, windowMillis));
    opened.put(key, known);
    if (opened.size() > MOST_PREFIXES) {
      opened.pollFirstEntry();
    }
    return report;
  }

  private long now() {
    return monotonicMillis.getAsLong();
  }

  private record KnownGrowth(
      Growth growth, List<Name> names, long windowMillis, long untilMillis) {}

  /** What is known of one prefix. */
  private final class Opened {
    private final byte[] prefix;
    private @Nullable Sizes sizes;
    private boolean hasHistory;
    private long sizesAtMillis;
    private @Nullable KnownGrowth growth;

    // Of the count that is under way.
    private @Nullable KeyCount keys;
    private @Nullable HistoryCount history;
    private long spentMillis;
    private long answeredAtMillis;

    Opened(byte[] prefix) {
      this.prefix = prefix;
    }

    void count(PrefixReader reader) {
      long began = now();
      if (keys == null && hasHistory && began - sizesAtMillis < REUSE_FACTOR * spentMillis) {
        return;
      }
      if (keys == null || began - answeredAtMillis > ABANDONED_MILLIS) {
        keys = new KeyCount(prefix);
        history = null;
        spentMillis = 0;
      }
      BooleanSupplier isTimeUp = () -> now() - began >= CALL_MILLIS;
      keys.advance(reader, isTimeUp);
      if (keys.isDone()) {
        history =
            history == null ? new HistoryCount(prefix, keys, reader.position().revision) : history;
        history.advance(reader, isTimeUp);
        publish(history, reader);
      }
      spentMillis += now() - began;
    }

    /** Complete sizes stay until the next ones are complete. */
    private void publish(HistoryCount count, PrefixReader reader) {
      if (count.isDone() || sizes == null) {
        sizes = count.sizes(reader);
        hasHistory = count.isDone();
        sizesAtMillis = now();
      }
      if (count.isDone()) {
        keys = null;
        history = null;
      }
    }

    Growth growth(PrefixReader reader, long wallMillis, long windowMillis) {
      List<Name> names =
          sizes == null ? List.of() : sizes.children().stream().map(Sizes.Row::name).toList();
      long began = now();
      if (growth == null
          || began >= growth.untilMillis()
          || growth.windowMillis() != windowMillis
          || !growth.names().equals(names)) {
        Growth measured = new GrowthCount(reader, prefix, wallMillis, windowMillis).measure(names);
        // However costly it is, a new leak must show within about one window.
        long reuseMillis = Math.min(REUSE_FACTOR * (now() - began), windowMillis * 9 / 10);
        growth = new KnownGrowth(measured, names, windowMillis, began + reuseMillis);
      }
      return growth.growth();
    }

    Report report(Growth measured) {
      answeredAtMillis = now();
      return new Report(
          sizes,
          hasHistory,
          sizes == null ? 0 : answeredAtMillis - sizesAtMillis,
          keys != null,
          keys == null ? 0 : keys.total().count(),
          measured);
    }
  }
}
