package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.ChangeReader.Wish;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.keys.Revision;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a watch asks for. Watches with the same interest get the same messages, which are built
 * once.
 *
 * @param shape a number for everything but the range
 */
record Interest(KeyRange range, int shape) implements Comparable<Interest> {
  private static final int WITHOUT_PUTS = 1;
  private static final int WITHOUT_DELETES = 2;
  private static final int PREVIOUS = 4;
  private static final int EVERY_PREVIOUS = 8;

  static Interest of(
      KeyRange range, boolean withoutPuts, boolean withoutDeletes, boolean previous) {
    int shape = withoutPuts ? WITHOUT_PUTS : 0;
    shape |= withoutDeletes ? WITHOUT_DELETES : 0;
    shape |= previous ? PREVIOUS : 0;
    return new Interest(range, shape);
  }

  /** The same, but no previous version that it asks for may be left out. */
  Interest withEveryPrevious() {
    return wantsPrevious() ? new Interest(range, shape | EVERY_PREVIOUS) : this;
  }

  boolean includes(Revision.Change change) {
    return (shape & (change.isDeletion() ? WITHOUT_DELETES : WITHOUT_PUTS)) == 0;
  }

  boolean wantsPrevious() {
    return (shape & PREVIOUS) != 0;
  }

  boolean wantsEveryPrevious() {
    return (shape & EVERY_PREVIOUS) != 0;
  }

  Wish wish() {
    return wantsPrevious() ? Wish.CHANGE_AND_PREVIOUS : Wish.CHANGE;
  }

  /** The size of its keys. */
  long bytes() {
    byte[] end = range.toExclusive();
    return (long) range.from().length + (end == null ? 0 : end.length);
  }

  /** By start, then by end, then by shape. */
  @Override
  public int compareTo(Interest other) {
    int order = Arrays.compareUnsigned(range.from(), other.range.from());
    order = order != 0 ? order : compareEnds(range.toExclusive(), other.range.toExclusive());
    return order != 0 ? order : Integer.compare(shape, other.shape);
  }

  /** Null is the end of the key space. */
  static int compareEnds(byte @Nullable [] one, byte @Nullable [] other) {
    if (one == null || other == null) {
      return Boolean.compare(one == null, other == null);
    }
    return Arrays.compareUnsigned(one, other);
  }
}
