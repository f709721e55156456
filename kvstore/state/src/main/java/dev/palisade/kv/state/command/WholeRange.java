package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Command.RangeQuery.Shape;
import dev.palisade.kv.state.store.Store;

/**
 * What to read of a range whose answer only its limit shortens. The result counts all keys of the
 * range, whatever the limit and the windows.
 *
 * @param limit at most this many pairs; 0 for all
 * @param modified only pairs whose mod revision is in this window
 * @param created only pairs whose create revision is in this window
 */
public record WholeRange(
    KeyRange keys, long limit, Sorting sorting, Shape shape, Window modified, Window created) {

  /** All pairs of a range, by key. */
  public static WholeRange of(KeyRange keys) {
    return new WholeRange(keys, 0, Sorting.BY_KEY, Shape.PAIRS, Window.ALL, Window.ALL);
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
