package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest state of the keys: the store, overridden by the changes of the current batch. The
 * changes of one command are separate until {@link #commit}, so that a command leaves no trace if
 * it is refused midway.
 *
 * <p>K1: {@link #find} and {@link #scan} give the same results before and after the batch is
 * written to the store. K2: the cache of heads agrees with the store, since nobody else writes to
 * it.
 */
public final class Keyspace {
  /** The heap for the cache of newest versions, without their values. It changes no result. */
  private static final int HEADS_BYTES = Integer.getInteger("palisade.version.cache.mib", 12) << 20;

  /** The same for short values. The smallest node has no room for it. */
  private static final int VALUES_BYTES = Integer.getInteger("palisade.value.cache.mib", 0) << 20;

  private static final int SMALL_HEADS_BYTES = 2 << 20;

  private final Store store;
  private final ValueCache values;
  private final StateHash hash;
  private final RevisionLog log;
  private final Quotas quotas;
  private final LatestVersionCache heads;
  private final TreeMap<byte[], Version> pending = new TreeMap<>(Arrays::compareUnsigned);

  // Of the current command: its changes in order, and the pending change that each replaced.
  private final List<Version> changes = new ArrayList<>();
  private final List<@Nullable Version> replaced = new ArrayList<>();

  /** The live versions that these changes supersede. */
  private final List<@Nullable Version> superseded = new ArrayList<>();

  private long revision;
  private long hlc;

  /** Creates it for a few reads, without a cache of values. */
  public Keyspace(Store store, StateHash hash, RevisionLog log) {
    this(store, hash, log, 0);
  }

  /** Creates it for a state machine. */
  public static Keyspace cachingValues(Store store, StateHash hash, RevisionLog log) {
    return new Keyspace(store, hash, log, VALUES_BYTES);
  }

  /** Creates it for a second state machine in a node, for which little heap is left. */
  public static Keyspace withSmallCache(Store store, StateHash hash, RevisionLog log) {
    return new Keyspace(store, hash, log, 0, SMALL_HEADS_BYTES);
  }

  Keyspace(Store store, StateHash hash, RevisionLog log, int valuesBytes) {
    this(store, hash, log, valuesBytes, HEADS_BYTES);
  }

  private Keyspace(Store store, StateHash hash, RevisionLog log, int valuesBytes, int headsBytes) {
    heads = new LatestVersionCache(headsBytes);
    this.store = store;
    values = new ValueCache(valuesBytes);
    this.hash = hash;
    this.log = log;
    quotas = new Quotas(hash);
  }

  /** The quotas of prefixes; every commit updates their usage. */
  public Quotas quotas() {
    return quotas;
  }

  /** Begins a command; its changes, if any, get this revision and timestamp. */
  public void begin(long newRevision, long newHlc) {
    Invariant.check(changes.isEmpty(), "the previous command has ended when the next one begins");
    Invariant.check(
        newRevision >= revision, "revisions never fall: %d after %d", newRevision, revision);
    revision = newRevision;
    hlc = newHlc;
  }

  /** The newest version, or null if the key does not exist. Its value may not be loaded. */
  public @Nullable Version find(byte[] key) {
    Version version = pending.isEmpty() ? null : pending.get(key);
    if (version != null) {
      return version.isTombstone() ? null : version;
    }
    Version head = heads.get(key);
    if (head == null) {
      head = headOf(key, store.get(Layout.key(Layout.LATEST, key)));
      heads.put(head);
    }
    return head.isTombstone() ? null : head;
  }

  /** Reads the keys that {@link #find} will look up, in one call. */
  public void prefetch(List<byte[]> keys) {
    List<byte[]> absent = new ArrayList<>();
    List<byte[]> rows = new ArrayList<>();
    for (byte[] key : keys) {
      if (!pending.containsKey(key) && !heads.knows(key)) {
        absent.add(key);
        rows.add(Layout.key(Layout.LATEST, key));
      }
    }
    if (absent.size() < 2) {
      return;
    }
    List<byte @Nullable []> found = store.getAll(rows);
    for (int i = 0; i < absent.size(); i++) {
      heads.put(headOf(absent.get(i), found.get(i)));
    }
  }

  /** A tombstone for a key that has no row. */
  private static Version headOf(byte[] key, byte @Nullable [] row) {
    return row == null ? Version.absent(key) : Version.ofLatestRow(key, row);
  }

  /**
   * The value of a version from {@link #find} or {@link #scan}.
   *
   * @throws StateDamagedException if it is missing in the store
   */
  public byte[] valueOf(Version version) {
    byte[] value = version.value();
    if (value != null) {
      return value;
    }
    value = values.get(version);
    if (value == null) {
      value = Version.storedValue(store, version);
      values.put(version, value);
    }
    return value;
  }

  /** The same version without its value, if {@link #valueOf} can read that from the store. */
  Version lighter(Version version) {
    return version.value() == null || pending.containsKey(version.key())
        ? version
        : version.withValue(null);
  }

  public KeyValue pairOf(Version version) {
    return version.pair(valueOf(version));
  }

  /**
   * The newest versions in a range, including the changes of the current batch. Close it before the
   * next change.
   */
  public VersionScan scan(KeyRange range, Store.Direction direction) {
    return new NewestScan(this, store, range, direction);
  }

  /** The changes of the current batch in the range, ascending; a tombstone for each deletion. */
  Iterable<Version> pendingIn(KeyRange range, Store.Direction direction) {
    byte[] toExclusive = range.toExclusive();
    if (pending.isEmpty() || Keys.isEmpty(range)) {
      return List.of();
    }
    var part =
        toExclusive == null
            ? pending.tailMap(range.from(), true)
            : pending.subMap(range.from(), true, toExclusive, false);
    return direction == Store.Direction.ASCENDING ? part.values() : part.descendingMap().values();
  }

  /**
   * Sets a key, attached to this lease or, with 0, to none; {@code previous} is the result of
   * {@link #find} for it.
   */
  public void put(byte[] key, byte[] value, long lease, @Nullable Version previous) {
    long createRevision = previous == null ? revision : previous.createRevision();
    long version = previous == null ? 1 : previous.version() + 1;
    int sub = changes.size();
    change(
        new Version(
            key,
            value,
            value.length,
            revision,
            sub,
            createRevision,
            version,
            hlc,
            lease,
            Version.Digest.NONE),
        previous);
  }

  /** Deletes an existing key, a result of {@link #find}. */
  public void delete(Version previous) {
    int sub = changes.size();
    change(
        new Version(
            previous.key(), Version.NO_VALUE, 0, revision, sub, 0, 0, hlc, 0, Version.Digest.NONE),
        previous);
  }

  /** The current command presented these tokens. */
  public void carries(List<Revision.CarriedToken> tokens) {
    log.carries(tokens);
  }

  /** Whether the current command changed anything. */
  public boolean hasChanges() {
    return !changes.isEmpty();
  }

  /** The quota that the current command would exceed; null if it fits all. */
  public Outcome.@Nullable OverQuota overQuota() {
    return quotas.refusalOf(changes, superseded);
  }

  /** Ends the current command and adds its changes to the batch. */
  public void commit(Batch batch, LeasedKeys leased) {
    quotas.count(changes, superseded);
    log.begin(revision, hlc);
    Version[] written = new Version[changes.size()];
    for (int i = 0; i < written.length; i++) {
      Version before = superseded.get(i);
      if (before != null && before.modRevision() == revision) {
        before = written[before.sub()]; // Its digest is known now.
      }
      written[i] = write(batch, changes.get(i), before == null ? 0 : before.version());
      Version was = superseded.get(i); // Unlike a written one, it has a value of this batch.
      KeyValue forWatches = was != null && log.recent().wantsPrevious(was) ? pairOf(was) : null;
      log.change(written[i], valueOf(changes.get(i)), before, forWatches);
      long leaseBefore = before == null ? 0 : before.lease();
      if (leaseBefore != written[i].lease()) {
        leased.moved(batch, written[i].key(), leaseBefore, written[i].lease());
      }
    }
    clear();
  }

  /** Ends the current command and undoes its changes. Keeps K1. */
  public void rollback() {
    for (int i = changes.size() - 1; i >= 0; i--) {
      Version before = replaced.get(i);
      if (before == null) {
        pending.remove(changes.get(i).key());
      } else {
        pending.put(before.key(), before);
      }
    }
    clear();
  }

  /** Called when the batch is in the store. Keeps K2. */
  public void written() {
    Invariant.check(changes.isEmpty(), "no command is running when its batch is written");
    pending.values().forEach(heads::put);
    pending.clear();
    log.written();
  }

  private void clear() {
    changes.clear();
    replaced.clear();
    superseded.clear();
  }

  private void change(Version version, @Nullable Version previous) {
    replaced.add(pending.put(version.key(), version));
    superseded.add(previous);
    changes.add(version);
  }

  /** Adds the rows of a version to the batch; returns the version with its digest. */
  private Version write(Batch batch, Version version, long numberBefore) {
    byte[] key = Layout.historyKey(version.key(), version.modRevision(), version.sub());
    byte[] row = version.historyRow(valueOf(version), numberBefore);
    batch.put(key, row);
    hash.add(Layout.HISTORY, key, row);
    Version head = version.head(new Version.Digest(hash.lastElement1(), hash.lastElement2()));
    byte[] latest = Layout.key(Layout.LATEST, version.key());
    if (head.isTombstone()) {
      batch.delete(latest);
    } else {
      batch.put(latest, head.latestRow());
    }
    // A later change of the same command may have replaced it.
    pending.replace(version.key(), version, head.withValue(version.value()));
    return head;
  }
}
