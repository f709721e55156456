package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Order;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.store.Scratch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the pairs of a {@link PairSource} from a view, in steps of limited time and memory. A pass
 * either measures them or reads them, and every pass finds the same ones. Between two steps it
 * holds no iterator of the store. One thread at a time.
 */
public final class DeferredPairs {
  private static final int PAUSES_A_STEP = 32;
  private static final int PIECES_A_RUN = 4;

  private final RangeCursor.Source source;
  private final PairSource pairs;
  private final RangeQuery query;
  private final int pieceBytes;

  /** Null in the order of keys. */
  private final @Nullable ExternalSort sort;

  private @Nullable RangeCount counter;
  private @Nullable Long count;
  private RangeCursor cursor;

  /** The live keys behind the earlier cursors, and how many keys were selected. */
  private long passed;

  private long selected;
  private long merged;
  private boolean isSelected;
  private boolean hasPassedAll;
  private boolean hasMore;
  private boolean hasEnded;

  /** The version that fills the limit, while the rest of the range is counted. */
  private @Nullable Version withheld;

  private int pauses;
  private long stepBytes;
  private LongConsumer keysRead = _ -> {};

  DeferredPairs(
      RangeCursor.Source source, PairSource pairs, int pieceBytes, Supplier<Scratch> scratch) {
    this.source = source;
    this.pairs = pairs;
    this.pieceBytes = pieceBytes;
    query = pairs.range();
    sort =
        query.sorting().order() == Order.KEY
            ? null
            : new ExternalSort(query, (long) PIECES_A_RUN * pieceBytes, scratch, source::valueOf);
    cursor = new RangeCursor(source, query, pairs.revision(), pairs.beforeSub());
    source.pace().pauseWith(this::pause);
  }

  /**
   * Passes on the next pairs without their values, each with the size of its value in the answer.
   */
  public void measure(ObjIntConsumer<KeyValue> receiver) {
    step(
        version -> {
          receiver.accept(version.pair(Version.NO_VALUE), answeredBytes(version));
          return true;
        });
  }

  /**
   * The next pairs: a piece, one larger pair, or none if this step has found none. The pair that
   * fills the limit comes only with the step that ends the pass.
   */
  public List<KeyValue> read() {
    return read(pieceBytes);
  }

  /** The same for a piece of this size. */
  public List<KeyValue> read(int mostBytes) {
    List<Version> piece = new ArrayList<>();
    stepBytes = 0;
    step(
        version -> {
          stepBytes += AnswerBudget.bytesOf(version, answeredBytes(version));
          return (piece.isEmpty() || stepBytes <= mostBytes) && piece.add(cursor.shaped(version));
        });
    if (hasEnded && withheld != null) {
      piece.add(withheld);
      withheld = null;
    } else if (!hasEnded
        && !piece.isEmpty()
        && (sort == null ? selected : merged) == query.limit()) {
      withheld = piece.removeLast();
    }
    return source.keyspace().storedPairsOf(piece);
  }

  /** Tells this after each step of the first pass how many keys the step has read. */
  public DeferredPairs reportingTo(LongConsumer observer) {
    keysRead = observer;
    return this;
  }

  /** Whether this pass is complete. */
  public boolean hasEnded() {
    return hasEnded;
  }

  /** Begins another pass after a complete one. It neither sorts nor counts again. */
  public void rewind() {
    hasEnded = false;
    if (sort == null) {
      cursor = cursorOf(query.keys());
      isSelected = false;
      selected = 0;
    } else {
      sort.rewind();
      merged = 0;
    }
  }

  /** After a pass, the number of all keys of the range. */
  public long count() {
    return Objects.requireNonNull(count);
  }

  /** After a pass, whether the limit has cut the answer. */
  public boolean hasMore() {
    return hasMore;
  }

  /** How much it counts towards {@link AnswerBudget#SORTED_BYTES} so far. */
  public long sortedBytes() {
    return sort == null ? 0 : sort.sortedBytes();
  }

  /** The receiver returns false to get the same version in the next step. */
  private void step(Predicate<Version> receiver) {
    pauses = 0;
    boolean isFirstPass = count == null;
    long keysBefore = source.pace().keys();
    try {
      if (sort == null ? select(query.limit(), receiver) : sortAll(sort) && merge(sort, receiver)) {
        count = count == null ? countAll() : count;
        hasEnded = true;
      }
    } catch (StepEnded paused) {
      // The next step continues after the last key.
    }
    if (isFirstPass) {
      keysRead.accept(source.pace().keys() - keysBefore);
    }
  }

  /** Passes on up to so many versions by key, or all for 0; returns whether it has finished. */
  private boolean select(long most, Predicate<Version> receiver) {
    isSelected |= query.shape() == Shape.COUNT;
    if (!isSelected) {
      walk(version -> !cursor.selects(version) || offer(version, most, receiver));
      isSelected |= hasPassedAll;
    }
    return isSelected;
  }

  private boolean offer(Version version, long most, Predicate<Version> receiver) {
    if (most > 0 && selected == most) {
      isSelected = true;
      hasMore = true;
      return false;
    }
    boolean isTaken = receiver.test(version);
    selected += isTaken ? 1 : 0;
    return isTaken;
  }

  private boolean sortAll(ExternalSort runs) {
    try {
      return select(pairs.firstKeys(), runs::offer);
    } finally {
      runs.endRun();
    }
  }

  private boolean merge(ExternalSort runs, Predicate<Version> receiver) {
    long most = query.limit() == 0 ? selected : Math.min(selected, query.limit());
    for (; merged < most; merged++) {
      source.pace().nextRow();
      if (!receiver.test(Objects.requireNonNull(runs.peek()))) {
        return false;
      }
      runs.next();
    }
    hasMore = most < selected;
    return true;
  }

  /** Only complete revisions have known counts. */
  private long countAll() {
    if (!hasPassedAll
        && (pairs.beforeSub() != PairSource.ALL_CHANGES || Keys.isEmpty(query.keys()))) {
      walk(_ -> true);
    }
    if (hasPassedAll) {
      return passed;
    }
    counter = counter == null ? new RangeCount(source, query.keys(), pairs.revision()) : counter;
    return counter.count(cursor.rest(), passed);
  }

  private void walk(Predicate<Version> visitor) {
    hasPassedAll = cursor.allMatch(visitor);
    passed += cursor.passed();
    cursor = cursorOf(cursor.rest());
  }

  private RangeCursor cursorOf(KeyRange keys) {
    return new RangeCursor(source, query.within(keys), pairs.revision(), pairs.beforeSub());
  }

  private int answeredBytes(Version version) {
    return query.shape() == Shape.PAIRS ? version.valueBytes() : 0;
  }

  private void pause() {
    if (++pauses >= PAUSES_A_STEP) {
      throw new StepEnded();
    }
  }

  private static final class StepEnded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StepEnded() {
      super("the step has ended", null, false, false);
    }
  }
}
