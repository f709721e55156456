package dev.palisade.kv.edge.watch;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.keys.Revision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
  private static final long MOST_PREVIOUS_BYTES = 1 << 20;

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

  boolean includes(boolean isDeletion) {
    return (shape & (isDeletion ? WITHOUT_DELETES : WITHOUT_PUTS)) == 0;
  }

  /** Those of the changes that it asks for. */
  List<Revision.Change> select(List<Revision.Change> changes) {
    List<Revision.Change> selected = new ArrayList<>(1);
    for (Revision.Change change : changes) {
      if (includes(change.isDeletion()) && Keys.contains(range, change.now().key())) {
        selected.add(change);
      }
    }
    return selected;
  }

  boolean wantsPrevious() {
    return (shape & PREVIOUS) != 0;
  }

  /** Once the previous versions of a revision have this size, further ones are left out. */
  long mostPreviousBytes() {
    if (!wantsPrevious()) {
      return 0;
    }
    return (shape & EVERY_PREVIOUS) != 0 ? Long.MAX_VALUE : MOST_PREVIOUS_BYTES;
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
