package dev.palisade.kv.migration.database;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.keys.Version;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks at all changes before any is converted: finds the last revision, the keys that exceed the
 * limits, and the revision from which the history can come along. Not thread-safe.
 */
public final class HistorySurvey {
  /** Each costs a few bytes in the state, and a restore skips trillions. */
  private static final long MOST_REVISIONS_WITHOUT_CHANGES = 100_000;

  private static final int MOST_EXCESSES = 10_000;

  /** By the hash of the key, which may be very long. */
  private final Map<HashCode, String> excesses = new LinkedHashMap<>();

  private boolean hasTooManyExcesses;
  private boolean beginsWithMark;
  private long revision;
  private long oldest;
  private long withoutChanges;
  private long changes;
  private @Nullable String whyShortened;

  public HistorySurvey(long compactedRevision) {
    oldest = Math.max(1, compactedRevision);
    revision = oldest;
  }

  public static boolean fits(Version change) {
    return change.key().length <= Limits.KEY_BYTES
        && change.valueBytes() <= Limits.LARGEST_VALUE_BYTES;
  }

  public void add(Version change) {
    changes++;
    beginsWithMark |= change.key().length == 0 && change.modRevision() == oldest;
    if (change.modRevision() > revision) {
      withoutChanges += change.modRevision() - revision - 1;
      revision = change.modRevision();
      if (withoutChanges > MOST_REVISIONS_WITHOUT_CHANGES) {
        shortenTo(revision - 1, "it skips %,d revisions".formatted(withoutChanges));
      }
    }
    if (!hasTooManyExcesses && (!fits(change) || !excesses.isEmpty())) {
      checkSize(change);
    }
  }

  private void checkSize(Version change) {
    HashCode name = Hashing.sha256().hashBytes(change.key());
    String replaced = excesses.remove(name);
    if (replaced != null) {
      shortenTo(change.modRevision(), replaced);
    }
    if (!fits(change) && !change.isTombstone()) {
      excesses.put(
          name,
          "key %s has %,d bytes and a value of %,d; the limits are %,d and %,d"
              .formatted(
                  Keys.show(change.key()),
                  change.key().length,
                  change.valueBytes(),
                  Limits.KEY_BYTES,
                  Limits.LARGEST_VALUE_BYTES));
      hasTooManyExcesses = excesses.size() == MOST_EXCESSES;
    }
  }

  private void shortenTo(long later, String why) {
    if (later > oldest) {
      oldest = later;
      beginsWithMark = false;
      withoutChanges = 0;
      whyShortened = why;
    }
  }

  /** The compacted one if that is later than every change. */
  long revision() {
    return revision;
  }

  /** The first revision that stays readable. */
  long oldestRevision() {
    return oldest;
  }

  /** Whether the oldest revision has a row without a key. */
  boolean beginsWithMark() {
    return beginsWithMark;
  }

  long changes() {
    return changes;
  }

  /** Null if all of etcd's history comes along. */
  @Nullable String whyShortened() {
    return whyShortened;
  }

  public List<String> excesses() {
    List<String> all = new ArrayList<>(excesses.values());
    if (hasTooManyExcesses) {
      all.add("further keys were not checked; compact etcd after deleting these");
    }
    return all;
  }
}
