package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Deletes one range for a command, which may delete {@link Limits#DELETED_KEYS} keys of {@link
 * Limits#DELETED_KEY_BYTES} bytes: each takes three rows of a batch.
 */
public final class Deletion {
  private final Keyspace keyspace;
  private final AnswerBudget budget;
  private final List<KeyValue> previous = new ArrayList<>();
  private final long mostKeys;
  private final long mostBytes;
  private long deleted;
  private long deletedBytes;

  /** Begins after the command has already deleted this many keys with this many bytes. */
  public Deletion(Keyspace keyspace, AnswerBudget budget, long keysBefore, long bytesBefore) {
    this.keyspace = keyspace;
    this.budget = budget;
    mostKeys = budget.keysToDelete(Limits.DELETED_KEYS - keysBefore);
    mostBytes = budget.bytesToDelete() - bytesBefore;
  }

  public long deleted() {
    return deleted;
  }

  /** The size of the deleted keys. */
  public long deletedBytes() {
    return deletedBytes;
  }

  /** The deleted pairs in key order, if they were requested. */
  public List<KeyValue> previous() {
    return previous;
  }

  /** Deletes the range; returns why it cannot, or null on success. */
  public Outcome.@Nullable Invalid run(KeyRange range, boolean returnPrevious) {
    List<Version> found = find(range);
    budget.deleted(found.size());
    if (found.size() > mostKeys || deletedBytes > mostBytes) {
      return new Outcome.Invalid(
          String.format(
              Locale.ROOT,
              "the range from %s holds more than one command may delete: at most %,d keys with %,d"
                  + " bytes in total; delete it in parts",
              Keys.show(range.from()),
              Limits.DELETED_KEYS,
              Limits.DELETED_KEY_BYTES));
    }
    for (Version version : found) {
      if (returnPrevious) {
        if (!budget.take(version)) {
          return new Outcome.Invalid(
              "the deleted keys and values exceed "
                  + budget.limitBytes()
                  + " bytes; delete less at once, or do not request the previous values");
        }
        previous.add(keyspace.pairOf(version));
      }
      keyspace.delete(version);
    }
    deleted = found.size();
    return null;
  }

  /** Nothing can be deleted while the scan is open. One key too many is enough to refuse. */
  private List<Version> find(KeyRange range) {
    List<Version> found = new ArrayList<>();
    if (Keys.isSingleKey(range)) {
      Version version = keyspace.find(range.from());
      if (version != null) {
        found.add(version);
        deletedBytes += version.key().length;
      }
      return found;
    }
    if (Keys.isEmpty(range)) {
      return found;
    }
    try (VersionScan scan = keyspace.scan(range, Store.Direction.ASCENDING)) {
      Version version = scan.next();
      while (version != null && found.size() <= mostKeys && deletedBytes <= mostBytes) {
        found.add(version);
        deletedBytes += version.key().length;
        version = scan.next();
      }
    }
    return found;
  }
}
