package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes one range for a command. Each command may delete {@link Limits#DELETED_KEYS} keys of
 * {@link Limits#DELETED_KEY_BYTES} bytes, and more if its request grants it the room on the disk.
 */
public final class Deletion {

  private final Keyspace keyspace;
  private final AnswerBudget budget;
  private final List<KeyValue> previous = new ArrayList<>();
  private final long mostKeys;
  private final long mostBytes;
  private final long keysBefore;
  private final long bytesBefore;

  /** The first versions, as many as a batch takes. */
  private final List<Version> found = new ArrayList<>();

  private final TreeMap<byte[], Quotas.Growth> growth = new TreeMap<>(Arrays::compareUnsigned);
  private long deleted;
  private long deletedBytes;

  /** Begins after the command has already deleted this many keys with this many bytes. */
  public Deletion(Keyspace keyspace, AnswerBudget budget, long keysBefore, long bytesBefore) {
    this.keyspace = keyspace;
    this.budget = budget;
    this.keysBefore = keysBefore;
    this.bytesBefore = bytesBefore;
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
    count(range);
    budget.deleted((int) deleted);
    if (!fits()) {
      return tooMany(range);
    }
    boolean isWide = found.size() < deleted;
    if (returnPrevious
        && !(isWide ? allMatch(range, this::answer) : found.stream().allMatch(this::answer))) {
      return new Outcome.Invalid(
          "the deleted keys and values exceed "
              + budget.limitBytes()
              + " bytes; delete less at once, or do not request the previous values");
    }
    if (isWide) {
      keyspace.deleteWide(range, (int) deleted, growth);
    } else {
      found.forEach(keyspace::delete);
    }
    return null;
  }

  /** Nothing can be deleted while the scan is open. One key too many is enough to refuse. */
  private void count(KeyRange range) {
    if (Keys.isSingleKey(range)) {
      Version version = keyspace.find(range.from());
      if (version != null) {
        found.add(version);
        deleted = 1;
        deletedBytes = version.key().length;
      }
    } else if (!Keys.isEmpty(range)) {
      allMatch(range, this::count);
    }
  }

  private boolean count(Version version) {
    if (!fits()) {
      return false;
    }
    deleted++;
    deletedBytes += version.key().length;
    keyspace.quotas().add(version.key(), -Quota.bytesOf(version), growth);
    keyspace.pieces().passedKey();
    if (!keyspace.pieces().isWide(keysBefore + deleted, bytesBefore + deletedBytes)) {
      found.add(version);
    }
    return true;
  }

  private boolean allMatch(KeyRange range, Predicate<Version> visitor) {
    try (VersionScan scan = keyspace.scan(range, Store.Direction.ASCENDING)) {
      for (Version version = scan.next(); version != null; version = scan.next()) {
        if (!visitor.test(version)) {
          return false;
        }
      }
      return true;
    }
  }

  private boolean answer(Version version) {
    keyspace.pieces().passedKey();
    return budget.take(version)
        ? previous.add(keyspace.pairOf(version))
        : budget.takeDeferred(version, version.valueBytes());
  }

  private boolean fits() {
    long diskBytes = Limits.diskBytesToDelete(keysBefore + deleted, bytesBefore + deletedBytes);
    return (deleted <= mostKeys && deletedBytes <= mostBytes)
        || (budget.diskBytes() > 0 && diskBytes <= budget.diskBytes());
  }

  private Outcome.Invalid tooMany(KeyRange range) {
    if (budget.diskBytes() > 0) {
      return new Outcome.Invalid(
          String.format(
              Locale.ROOT,
              "the disk has no room to record the deletion of the range from %s: %,d bytes are enough for its first %,d keys; delete it in parts, and compact after each",
              Keys.show(range.from()),
              budget.diskBytes(),
              deleted - 1));
    }
    return new Outcome.Invalid(
        String.format(
            Locale.ROOT,
            "the range from %s holds more than one command may delete: at most %,d keys with %,d"
                + " bytes in total; delete it in parts",
            Keys.show(range.from()),
            Limits.DELETED_KEYS,
            Limits.DELETED_KEY_BYTES));
  }
}
