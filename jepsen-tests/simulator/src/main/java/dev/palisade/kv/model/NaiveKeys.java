package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The keys of {@link NaiveModel}: every version of each, never dropped. Not thread-safe. */
final class NaiveKeys {
  static final long NEWEST = Long.MAX_VALUE;

  /**
   * One change of a key.
   *
   * @param pair null if the key was deleted
   */
  private record Version(long revision, @Nullable KeyValue pair) {}

  private final TreeMap<byte[], List<Version>> keys = new TreeMap<>(Arrays::compareUnsigned);
  private long lastChangeAt;

  /** Whether any key was put or deleted at this revision or later. */
  boolean hasChangedAt(long revision) {
    return lastChangeAt >= revision;
  }

  /** The result of a read at the revision. */
  @Nullable KeyValue get(byte[] key, long revision) {
    for (Version version : keys.getOrDefault(key, List.of()).reversed()) {
      if (version.revision <= revision) {
        return version.pair;
      }
    }
    return null;
  }

  /** All pairs of the range at the revision, ascending. */
  List<KeyValue> select(KeyRange range, long revision) {
    byte[] toExclusive = range.toExclusive();
    List<KeyValue> found = new ArrayList<>();
    for (byte[] key : keys.tailMap(range.from(), true).keySet()) {
      if (toExclusive != null && Arrays.compareUnsigned(key, toExclusive) >= 0) {
        break;
      }
      KeyValue pair = get(key, revision);
      if (pair != null) {
        found.add(pair);
      }
    }
    return found;
  }

  /** The result of reading a page at the revision. */
  private RangeResult page(RangeQuery query, long revision) {
    List<KeyValue> found = select(query.keys(), revision);
    if (query.shape() == Shape.COUNT) {
      return new RangeResult(List.of(), found.size(), false);
    }
    if (query.direction() == Store.Direction.DESCENDING) {
      found = found.reversed();
    }
    boolean more = found.size() > query.limit();
    if (more) {
      found = found.subList(0, (int) query.limit());
    }
    return new RangeResult(
        query.shape() == Shape.KEYS ? found.stream().map(NaiveKeys::withoutValue).toList() : found,
        -1,
        more);
  }

  /** The result of reading a range at the revision. */
  RangeResult range(RangeQuery range, long revision) {
    if (range.isPage()) {
      return page(range, revision);
    }
    List<KeyValue> all = select(range.keys(), revision);
    Comparator<KeyValue> order =
        switch (range.sorting().order()) {
          case KEY -> Comparator.comparing(KeyValue::key, Arrays::compareUnsigned);
          case VERSION -> Comparator.comparingLong(KeyValue::version);
          case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
          case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
          case VALUE -> Comparator.comparing(KeyValue::value, Arrays::compareUnsigned);
        };
    List<KeyValue> found =
        all.stream()
            .filter(pair -> range.shape() != Shape.COUNT)
            .filter(pair -> isWithin(pair.modRevision(), range.modified()))
            .filter(pair -> isWithin(pair.createRevision(), range.created()))
            .sorted(
                range.sorting().direction() == Store.Direction.ASCENDING ? order : order.reversed())
            .map(pair -> range.shape() == Shape.KEYS ? withoutValue(pair) : pair)
            .toList();
    boolean more = range.limit() > 0 && found.size() > range.limit();
    return new RangeResult(more ? found.subList(0, (int) range.limit()) : found, all.size(), more);
  }

  private static boolean isWithin(long revision, RangeQuery.Window window) {
    boolean isTooOld = window.least() != 0 && revision < window.least();
    boolean isTooNew = window.most() != 0 && revision > window.most();
    return !isTooOld && !isTooNew;
  }

  private static KeyValue withoutValue(KeyValue pair) {
    return new KeyValue(
        pair.key(),
        new byte[0],
        pair.createRevision(),
        pair.modRevision(),
        pair.version(),
        pair.hlc(),
        pair.lease());
  }

  void put(byte[] key, byte[] value, long lease, long atRevision, long hlc) {
    KeyValue before = get(key, NEWEST);
    long create = before == null ? atRevision : before.createRevision();
    long version = before == null ? 1 : before.version() + 1;
    change(key, atRevision, new KeyValue(key, value, create, atRevision, version, hlc, lease));
  }

  /** Returns the deleted pairs. */
  List<KeyValue> delete(KeyRange range, long atRevision) {
    List<KeyValue> deleted = select(range, NEWEST);
    deleted.forEach(pair -> change(pair.key(), atRevision, null));
    return deleted;
  }

  long countAttached(long lease) {
    return keys.keySet().stream()
        .filter(key -> get(key, NEWEST) instanceof KeyValue pair && pair.lease() == lease)
        .count();
  }

  /** Deletes all keys that are attached to this lease; returns how many. */
  long deleteAttached(long lease, long atRevision) {
    long deleted = 0;
    for (byte[] key : List.copyOf(keys.keySet())) {
      KeyValue pair = get(key, NEWEST);
      if (pair != null && pair.lease() == lease) {
        change(key, atRevision, null);
        deleted++;
      }
    }
    return deleted;
  }

  /** Undoes all changes of this revision, which is the newest. */
  void undo(long revision) {
    for (List<Version> versions : keys.values()) {
      versions.removeIf(version -> version.revision == revision);
    }
    lastChangeAt = revision - 1;
  }

  /** The bytes of all keys with this prefix, and of their values, at the revision. */
  long bytesBelow(byte[] prefix, long revision) {
    return select(new KeyRange(prefix, null), revision).stream()
        .filter(pair -> Arrays.equals(Arrays.copyOf(pair.key(), prefix.length), prefix))
        .filter(pair -> pair.key().length >= prefix.length)
        .mapToLong(pair -> pair.key().length + pair.value().length)
        .sum();
  }

  private void change(byte[] key, long atRevision, @Nullable KeyValue pair) {
    keys.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Version(atRevision, pair));
    lastChangeAt = atRevision;
  }

  static boolean holds(Condition.Operator operator, int order) {
    return switch (operator) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }

  /** How many versions and deletions reads can still see. */
  long versionsToKeep(long compactedRevision) {
    long kept = 0;
    for (List<Version> versions : keys.values()) {
      Version lastCompacted = null;
      for (Version version : versions) {
        if (version.revision > compactedRevision) {
          kept++;
        } else {
          lastCompacted = version;
        }
      }
      kept += lastCompacted != null && lastCompacted.pair != null ? 1 : 0;
    }
    return kept;
  }
}
