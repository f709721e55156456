package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import org.jspecify.annotations.Nullable;

/**
 * What a view shows.
 *
 * @param keys all pairs of its range at this revision of this cluster
 * @param revision 0 before the first load
 * @param confirmedNanos it has every write that was acknowledged before this time
 * @param refusal why it does not follow the store; null if nothing forbids that
 */
public record ViewState(
    KeyTree keys, long revision, long cluster, long confirmedNanos, @Nullable Error refusal) {
  /** How old the confirmation of a view that is in touch may be. */
  public static final long TOUCH_NANOS = 5_000_000_000L;

  public static final ViewState UNLOADED = new ViewState(KeyTree.EMPTY, 0, 0, 0, null);

  public boolean isLoaded() {
    return revision > 0;
  }

  public boolean isInTouch(long nowNanos) {
    return isLoaded() && refusal == null && nowNanos - confirmedNanos < TOUCH_NANOS;
  }

  ViewState at(long newRevision, KeyTree newKeys) {
    return new ViewState(newKeys, newRevision, cluster, confirmedNanos, refusal);
  }

  ViewState confirmedAt(long nanos) {
    return new ViewState(keys, revision, cluster, nanos, refusal);
  }

  ViewState refusedWith(Error why) {
    return new ViewState(keys, revision, cluster, confirmedNanos, why);
  }
}
