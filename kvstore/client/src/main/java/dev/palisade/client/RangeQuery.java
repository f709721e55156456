package dev.palisade.client;

import dev.palisade.proto.kv.WholeRange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Which pairs of a range to read, and how much of each. Immutable: every method returns another
 * query.
 *
 * <p>Only its limit shortens the answer to a query that is sorted by anything but keys: the store
 * refuses one of more than 4 MiB.
 */
public final class RangeQuery {
  /** What the pairs are sorted by. */
  public enum SortBy {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  /** How much of each pair is returned. */
  enum Shape {
    PAIRS,
    KEYS,
    COUNT
  }

  private final KeyRange range;
  private final long limit;
  private final boolean descending;
  private final Shape shape;
  private final @Nullable Bytes after;

  /** The order and the filters; null for a plain page. */
  private final @Nullable WholeRange selection;

  private RangeQuery(
      KeyRange range,
      long limit,
      boolean descending,
      Shape shape,
      @Nullable Bytes after,
      @Nullable WholeRange selection) {
    this.after = after;
    this.range = range;
    this.limit = limit;
    this.descending = descending;
    this.shape = shape;
    this.selection = selection;
    if (after != null && !isInKeyOrder()) {
      throw new IllegalArgumentException(
          "only a range that is sorted by key can continue after a key; raise the limit instead");
    }
    if (shape == Shape.COUNT && isFiltered()) {
      throw new IllegalArgumentException(
          "a count includes the keys that a filter of revisions drops; read only the keys, and count those");
    }
  }

  /** All pairs of a range in key order, up to the server's limit of 10,000. */
  public static RangeQuery over(KeyRange range) {
    return new RangeQuery(range, 0, false, Shape.PAIRS, null, null);
  }

  /**
   * Returns at most this many pairs.
   *
   * @throws IllegalArgumentException if the limit is less than 1
   */
  public RangeQuery limit(long pairs) {
    if (pairs < 1) {
      throw new IllegalArgumentException("limit must be at least 1, was " + pairs);
    }
    return new RangeQuery(range, pairs, descending, shape, after, selection);
  }

  /** Returns the pairs in descending order of keys, or of what they are sorted by. */
  public RangeQuery descending() {
    return new RangeQuery(range, limit, true, shape, after, selection);
  }

  /** Returns only the keys. */
  public RangeQuery keysOnly() {
    return new RangeQuery(range, limit, descending, Shape.KEYS, after, selection);
  }

  /** Only counts the keys; see {@link RangeResult#count()}. */
  public RangeQuery countOnly() {
    return new RangeQuery(range, limit, descending, Shape.COUNT, after, selection);
  }

  /**
   * Returns only the pairs after this key in the query's order: above it, or below it if {@link
   * #descending}. The last key of one answer gives the next page. The key need not exist.
   */
  public RangeQuery after(Bytes key) {
    return new RangeQuery(range, limit, descending, shape, key, selection);
  }

  /** Sorts the range before the limit applies. Equal pairs come in ascending order of keys. */
  public RangeQuery sortedBy(SortBy target) {
    return selecting(selectionSoFar().setOrder(WholeRange.Order.valueOf(target.name())));
  }

  /** Returns only the keys that were last written at this revision or later. */
  public RangeQuery minModRevision(long revision) {
    return selecting(selectionSoFar().setMinModRevision(bound(revision)));
  }

  /** Returns only the keys that were last written at this revision or earlier. */
  public RangeQuery maxModRevision(long revision) {
    return selecting(selectionSoFar().setMaxModRevision(bound(revision)));
  }

  /** Returns only the keys that were created at this revision or later. */
  public RangeQuery minCreateRevision(long revision) {
    return selecting(selectionSoFar().setMinCreateRevision(bound(revision)));
  }

  /** Returns only the keys that were created at this revision or earlier. */
  public RangeQuery maxCreateRevision(long revision) {
    return selecting(selectionSoFar().setMaxCreateRevision(bound(revision)));
  }

  /**
   * Also counts all keys of the range, whatever the limit and the filters; see {@link
   * RangeResult#count()}.
   */
  public RangeQuery withCount() {
    return selecting(selectionSoFar());
  }

  private WholeRange.Builder selectionSoFar() {
    return selection == null ? WholeRange.newBuilder() : selection.toBuilder();
  }

  private RangeQuery selecting(WholeRange.Builder other) {
    return new RangeQuery(range, limit, descending, shape, after, other.build());
  }

  private static long bound(long revision) {
    if (revision < 1) {
      throw new IllegalArgumentException("revision must be at least 1, was " + revision);
    }
    return revision;
  }

  private boolean isFiltered() {
    return !selectionSoFar().clearOrder().build().equals(WholeRange.getDefaultInstance());
  }

  boolean isInKeyOrder() {
    return selection == null || selection.getOrder() == WholeRange.Order.KEY;
  }

  Optional<WholeRange> selection() {
    return Optional.ofNullable(selection);
  }

  /** The part of the range to read; empty if nothing follows the key given to {@link #after}. */
  Optional<KeyRange> rest() {
    if (after == null) {
      return Optional.of(range);
    }
    return descending ? range.below(after) : range.above(after);
  }

  KeyRange range() {
    return range;
  }

  long limitOrZero() {
    return limit;
  }

  boolean isDescending() {
    return descending;
  }

  Shape shape() {
    return shape;
  }
}
