package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.lease.Lease;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.PieceWriter;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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

  private final Store store;
  private final ValueCache values;
  private final StateHash hash;
  private final RevisionLog log;
  private final Quotas quotas;
  private final PieceWriter pieces;
  private final LatestVersionCache heads;
  private final TreeMap<byte[], Version> pending = new TreeMap<>(Arrays::compareUnsigned);

  // Of the current command: its changes in order, and the pending change that each replaced.
  private final List<Version> changes = new ArrayList<>();
  private final List<@Nullable Version> replaced = new ArrayList<>();

  /** The live versions that these changes supersede. */
  private final List<@Nullable Version> superseded = new ArrayList<>();

  /**
   * Its other deletions, and the ranges in which they hide the store. The batch must end with it.
   */
  private final List<WideDeletion> wide = new ArrayList<>();

  private final List<KeyRange> hidden = new ArrayList<>();

  /** What the wide deletions free of each quota. */
  private final TreeMap<byte[], Quotas.Growth> freed = new TreeMap<>(Arrays::compareUnsigned);

  private long changesMade;
  private long puts;
  private long creations;
  private int nextSub;
  private long revision;
  private long hlc;

  /** Creates it for a few reads, without a cache of values. */
  public Keyspace(Store store, StateHash hash, RevisionLog log) {
    this(
        store,
        hash,
        log,
        StateSizes.SMALL,
        new PieceWriter(store, StateSizes.SMALL.pieceKeys(), () -> false));
  }

  /** Creates it for a state machine. */
  public Keyspace(
      Store store, StateHash hash, RevisionLog log, StateSizes sizes, PieceWriter pieces) {
    this.pieces = pieces;
    heads = new LatestVersionCache(sizes.versionCacheBytes() - sizes.queueCountBytes());
    this.store = store;
    values = new ValueCache(sizes.valueCacheBytes());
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
    Invariant.check(!hasChanges(), "the previous command has ended when the next one begins");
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
    if (!hidden.isEmpty() && NewestScan.hiding(hidden, key) != null) {
      return null;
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

  /** The same as {@link #pairOf} for each. It is cheapest for neighbours in ascending order. */
  List<KeyValue> pairsOf(List<Version> versions) {
    return pairsOf(versions, this::valueOf);
  }

  /** The same on several threads, for a view: it has no values but those of the store. */
  List<KeyValue> storedPairsOf(List<Version> versions) {
    if (versions.stream().allMatch(version -> version.value() != null)) {
      return pairsOf(versions);
    }
    return store.inParts(versions, part -> pairsOf(part, each -> Version.storedValue(store, each)));
  }

  private List<KeyValue> pairsOf(List<Version> versions, Function<Version, byte[]> search) {
    List<KeyValue> pairs = new ArrayList<>(versions.size());
    try (ValuesInOrder stored = new ValuesInOrder(store, versions)) {
      for (Version version : versions) {
        byte[] value = version.value() == null ? stored.next(version) : version.value();
        pairs.add(version.pair(value == null ? search.apply(version) : value));
      }
    }
    return pairs;
  }

  public KeyValue pairOf(Version version) {
    return version.pair(valueOf(version));
  }

  /**
   * The newest versions in a range, including the changes of the current batch. Close it before the
   * next change.
   */
  public VersionScan scan(KeyRange range, Store.Direction direction) {
    NavigableMap<byte[], Version> part = pendingIn(range);
    var inOrder = direction == Store.Direction.ASCENDING ? part : part.descendingMap();
    return new NewestScan(store, range, direction, inOrder.values(), hidden);
  }

  /** The changes of the current batch in the range; a tombstone for each deletion. */
  private NavigableMap<byte[], Version> pendingIn(KeyRange range) {
    byte[] toExclusive = range.toExclusive();
    if (Keys.isEmpty(range)) {
      return new TreeMap<>(Arrays::compareUnsigned);
    }
    return toExclusive == null
        ? pending.tailMap(range.from(), true)
        : pending.subMap(range.from(), true, toExclusive, false);
  }

  /**
   * Sets a key, attached to this lease or, with 0, to none; {@code previous} is the result of
   * {@link #find} for it.
   */
  public void put(byte[] key, byte[] value, long lease, @Nullable Version previous) {
    long createRevision = previous == null ? revision : previous.createRevision();
    long version = previous == null ? 1 : previous.version() + 1;
    int sub = nextSub++;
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
    change(previous.deletedAt(revision, nextSub++, hlc), previous);
  }

  /**
   * Deletes all keys of a range without keeping them in memory. Keeps K1.
   *
   * @param keys how many {@link #scan} has found
   * @param growth of the quotas by this deletion
   */
  void deleteWide(KeyRange range, int keys, Map<byte[], Quotas.Growth> growth) {
    SortedMap<byte[], Version> wasPending = new TreeMap<>(pendingIn(range));
    int hiddenBefore = hidden.size();
    addWide(
        keys,
        () ->
            new NewestScan(
                store,
                range,
                Store.Direction.ASCENDING,
                wasPending.values(),
                hidden.subList(0, hiddenBefore)),
        wasPending);
    pendingIn(range).clear();
    hidden.add(range);
    growth.forEach((prefix, more) -> freed.merge(prefix, more, Quotas.Growth::and));
  }

  /**
   * Deletes the keys of a lease. The store must contain everything applied so far, and the command
   * must read no key afterwards.
   */
  public void deleteKeysOf(Lease lease, LeasedKeys leased) {
    if (lease.keys == 0) {
      return;
    }
    Iterable<byte[]> keys = leased.of(lease);
    Supplier<VersionScan> versions =
        () -> new LeaseScan(store, lease.id, keys.iterator(), pieces.keysOfAStep());
    if (pieces.isWide(lease.keys, lease.keyBytes)) {
      addWide(Math.toIntExact(lease.keys), versions, new TreeMap<>(Arrays::compareUnsigned));
    } else {
      versions.get().drain(this::delete);
    }
  }

  /**
   * Deletes the few keys of a lease, also those that the current batch has attached. The batch must
   * have no wide deletion.
   */
  public void deleteNewestKeysOf(Lease lease) {
    TreeMap<byte[], Version> attached = new TreeMap<>(Arrays::compareUnsigned);
    Consumer<byte[]> offer =
        key -> {
          if (find(key) instanceof Version version && version.lease() == lease.id) {
            attached.put(key, version);
          }
        };
    LeasedKeys.after(store, lease.id, new byte[0]).forEachRemaining(offer);
    pending.keySet().forEach(offer);
    attached.values().forEach(this::delete);
  }

  private void addWide(
      int keys, Supplier<VersionScan> versions, SortedMap<byte[], Version> wasPending) {
    wide.add(new WideDeletion(changes.size(), nextSub, keys, versions, wasPending));
    nextSub = Math.addExact(nextSub, keys);
  }

  public PieceWriter pieces() {
    return pieces;
  }

  /** The current command presented these tokens. */
  public void carries(List<Revision.CarriedToken> tokens) {
    log.carries(tokens);
  }

  /** The sub-number of the next change of the current command. */
  int nextSub() {
    return nextSub;
  }

  /** How many changes it has committed since it was created. */
  public long changesMade() {
    return changesMade;
  }

  public KeyChanges keyChanges() {
    return new KeyChanges(puts, creations, changesMade - puts);
  }

  /** Whether the current command changed anything. */
  public boolean hasChanges() {
    return nextSub > 0;
  }

  /** The changes of the current command that attach a key to a lease that it did not have. */
  public List<Version> attached() {
    List<Version> attached = null; // Most writes have none, and allocate nothing here.
    for (int i = 0; i < changes.size(); i++) {
      Version before = superseded.get(i);
      long lease = changes.get(i).lease();
      if (lease != 0 && (before == null || before.lease() != lease)) {
        attached = attached == null ? new ArrayList<>() : attached;
        attached.add(changes.get(i));
      }
    }
    return attached == null ? List.of() : attached;
  }

  /** The quota that the current command would exceed; null if it fits all. */
  public Outcome.@Nullable OverQuota overQuota() {
    return quotas.refusalOf(changes, superseded, freed);
  }

  /** Ends the current command and adds its changes to the batch, or to pieces before it. */
  public void commit(Batch batch, LeasedKeys leased) {
    quotas.count(changes, superseded);
    changesMade += nextSub;
    log.begin(revision, hlc);
    VersionWriter writer = new VersionWriter(this, hash, log, leased, batch, changes);
    if (wide.isEmpty()) {
      write(writer, 0, changes.size());
    } else {
      log.inParts(pieces, () -> writeWide(writer));
      heads.clear(); // Keeps K2.
    }
    clear();
  }

  private void writeWide(VersionWriter writer) {
    int from = 0;
    for (WideDeletion deletion : wide) {
      write(writer, from, deletion.afterChanges());
      writer.write(deletion, revision, hlc);
      from = deletion.afterChanges();
    }
    write(writer, from, changes.size());
  }

  private void write(VersionWriter writer, int from, int toExclusive) {
    for (int i = from; i < toExclusive; i++) {
      Version version = changes.get(i);
      puts += version.isTombstone() ? 0 : 1;
      creations += superseded.get(i) == null ? 1 : 0;
      Version head = writer.write(i, superseded.get(i));
      // A later change of the same command may have replaced it.
      pending.replace(version.key(), version, head.withValue(version.value()));
    }
  }

  /** Ends the current command and undoes its changes. Keeps K1. */
  public void rollback() {
    for (int i = changes.size() - 1; i >= 0; i--) {
      undoWideAfter(i + 1);
      Version before = replaced.get(i);
      if (before == null) {
        pending.remove(changes.get(i).key());
      } else {
        pending.put(before.key(), before);
      }
    }
    undoWideAfter(0);
    clear();
  }

  private void undoWideAfter(int otherChanges) {
    while (!wide.isEmpty() && wide.getLast().afterChanges() == otherChanges) {
      pending.putAll(wide.removeLast().wasPending());
    }
  }

  /** Called when the batch is in the store. Keeps K2. */
  public void written() {
    Invariant.check(!hasChanges(), "no command is running when its batch is written");
    pending.values().forEach(heads::put);
    pending.clear();
    log.written();
  }

  private void clear() {
    changes.clear();
    replaced.clear();
    superseded.clear();
    wide.clear();
    hidden.clear();
    freed.clear();
    nextSub = 0;
  }

  private void change(Version version, @Nullable Version previous) {
    replaced.add(pending.put(version.key(), version));
    superseded.add(previous);
    changes.add(version);
  }
}
