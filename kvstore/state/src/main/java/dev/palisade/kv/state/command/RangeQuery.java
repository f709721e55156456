package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.store.Store;

/**
 * What to read of a range.
 *
 * @param limit at most this many pairs; 0 for all
 * @param modified only pairs whose mod revision is in this window
 * @param created only pairs whose create revision is in this window
 */
public record RangeQuery(
    KeyRange keys,
    long limit,
    Sorting sorting,
    Shape shape,
    Window modified,
    Window created,
    Extent extent) {

  /** A whole range. */
  public RangeQuery(
      KeyRange keys, long limit, Sorting sorting, Shape shape, Window modified, Window created) {
    this(keys, limit, sorting, shape, modified, created, Extent.WHOLE);
  }

  /** A page, which is in the order of keys. */
  public RangeQuery(KeyRange keys, long limit, Store.Direction direction, Shape shape) {
    this(
        keys, limit, new Sorting(Order.KEY, direction), shape, Window.ALL, Window.ALL, Extent.PAGE);
  }

  /** All pairs of a range, by key. */
  public static RangeQuery of(KeyRange keys) {
    return new RangeQuery(keys, 0, Sorting.BY_KEY, Shape.PAIRS, Window.ALL, Window.ALL);
  }

  /** The same for other keys. */
  public RangeQuery within(KeyRange other) {
    return new RangeQuery(other, limit, sorting, shape, modified, created, extent);
  }

  public Store.Direction direction() {
    return sorting.direction();
  }

  public boolean isPage() {
    return !extent.isCounted();
  }

  /**
   * How much of the range an answer covers.
   *
   * @param isCounted whether it counts all keys of the range, whatever the limit and the windows
   * @param mostBytes in the order of keys, it ends before the pair that would exceed this size,
   *     unless that is the first. In a log entry, the room of the entry counts instead. With 0, an
   *     answer that is too long is refused
   */
  public record Extent(boolean isCounted, int mostBytes) {
    public static final Extent WHOLE = new Extent(true, 0);
    public static final Extent PAGE = new Extent(false, Limits.RANGE_BYTES);
  }

  /** How much of each pair to return. */
  public enum Shape {
    PAIRS,
    KEYS,
    COUNT
  }

  /** Pairs that are equal in this order come by ascending keys, in both directions. */
  public record Sorting(Order order, Store.Direction direction) {
    public static final Sorting BY_KEY = new Sorting(Order.KEY, Store.Direction.ASCENDING);
  }

  /** What the pairs are sorted by. */
  public enum Order {
    KEY,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE
  }

  /** The revisions from one to another, both included; 0 is no bound. */
  public record Window(long least, long most) {
    public static final Window ALL = new Window(0, 0);

    public boolean contains(long revision) {
      return revision >= least && (most == 0 || revision <= most);
    }
  }
}
