package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.fence.FenceHistoryRow;
import dev.palisade.kv.state.keys.ChangeRow;
import dev.palisade.kv.state.keys.Revision;
import dev.palisade.kv.state.keys.Revision.CarriedToken;
import dev.palisade.kv.state.keys.TokenRow;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the changes of successive revisions from a view of the store, one part at a time. The cost
 * depends on the number of changes; it reads values only for the changes that are wanted. For one
 * thread.
 */
public final class ChangeReader {
  private static final int MOST_REVISIONS = 10_000;
  private static final int MOST_CHANGES = 20_000;

  private final Store store;
  private final AppliedPosition position;
  private final Epochs epochs;

  /** The holders of tokens; successive writes often carry the same tokens. */
  private final TreeMap<Guard, String> holders =
      new TreeMap<>(Comparator.comparingLong(Guard::token).thenComparing(Guard::fence));

  // Of the current part.
  private long bytes;
  private long mostBytes;
  private long enoughBytes;
  private int passed;
  private long wideRevision;

  ChangeReader(Store store, AppliedPosition position, Epochs epochs) {
    this.store = store;
    this.position = position;
    this.epochs = epochs;
  }

  /** Decides which changes are read. */
  public interface Wanted {
    /** What is wanted of the changes of a key. */
    Wish of(byte[] key);
  }

  /** What is read of a change. */
  public enum Wish {
    NOTHING,
    CHANGE,
    CHANGE_AND_PREVIOUS
  }

  /**
   * Revisions in order.
   *
   * @param revisions those with changes that are wanted, and only these changes
   * @param throughRevision everything up to this revision was read
   * @param wideRevision the next revision, if it fits no part and must be {@linkplain #open
   *     opened}; otherwise 0
   */
  public record Part(List<Revision> revisions, long throughRevision, long wideRevision) {}

  /** Changes up to this revision are no longer available. */
  public long compactedRevision() {
    return position.compactedRevision;
  }

  /**
   * Reads the next part; it holds at least one revision, unless there is none or the first is wide.
   *
   * @param fromRevision above the compacted revision
   * @param partBytes after this much heap a part ends, and a revision with further changes is wide
   * @param enough the part ends with the revision that takes it to this many bytes
   * @param check is called at regular intervals, and can stop the read
   * @throws StateDamagedException if rows are missing or unreadable
   */
  public Part read(long fromRevision, Wanted wanted, long partBytes, long enough, Runnable check) {
    Invariant.check(
        fromRevision > position.compactedRevision,
        "changes are read after the compacted revision: from %d, compacted %d",
        fromRevision,
        position.compactedRevision);
    List<Revision> found = new ArrayList<>();
    bytes = 0;
    passed = 0;
    mostBytes = partBytes;
    enoughBytes = Math.min(enough, partBytes);
    wideRevision = 0;
    long expected = epochs.following(Math.max(fromRevision - 1, 1));
    if (expected > position.revision) {
      return new Part(found, position.revision, 0);
    }
    byte[] from = ChangeRow.keyFrom(store, expected);
    byte[] toExclusive = Layout.endOf(Layout.CHANGES);
    try (Store.Cursor rows = store.scan(from, toExclusive, Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        ChangeRow row = ChangeRow.of(store, rows);
        if (expected < row.firstRevision() || row.lastRevision() < expected) {
          throw ChangeRow.missing(expected);
        }
        long through = readRow(row, expected, wanted, found);
        if (through < row.lastRevision() || isFull(through - fromRevision)) {
          return new Part(found, through, wideRevision);
        }
        expected = epochs.following(through);
        check.run();
      }
    }
    if (expected <= position.revision) {
      throw ChangeRow.missing(expected);
    }
    return new Part(found, position.revision, 0);
  }

  /**
   * Opens a revision of any width, which must exist and not be compacted.
   *
   * @throws StateDamagedException if rows are missing or unreadable
   */
  public StoredRevision open(long revision) {
    ChangeRow row = ChangeRow.at(store, revision);
    for (long at = row.firstRevision(); at < revision; at++) {
      row.nextChanges();
    }
    return new StoredRevision(row, revision);
  }

  /** A revision whose changes are read one by one. That is fastest by rising sub-number. */
  public final class StoredRevision {
    private final Revision head;
    private final List<ChangeRow.Change> changes;

    private StoredRevision(ChangeRow row, long number) {
      List<Guard> tokens =
          TokenRow.read(store, row.firstRevision()).getOrDefault(number, List.of());
      head = new Revision(number, row.hlcOf(number), withHolders(tokens), List.of());
      changes = row.nextChanges();
    }

    /** The revision without its changes. */
    public Revision head() {
      return head;
    }

    public int size() {
      return changes.size();
    }

    /** The key and the kind of a change; this reads no value. */
    public ChangeRow.Change peek(int sub) {
      return changes.get(sub);
    }

    public Revision.Change read(int sub, boolean withPrevious) {
      return withValues(changes.get(sub), head.number(), sub, head.hlc(), withPrevious);
    }
  }

  private boolean isFull(long revisions) {
    return bytes >= enoughBytes || passed >= MOST_CHANGES || revisions >= MOST_REVISIONS;
  }

  /** Reads a row from a revision on; returns the last revision that was read. */
  private long readRow(ChangeRow row, long from, Wanted wanted, List<Revision> found) {
    TreeMap<Long, List<Guard>> tokens = null;
    for (long at = row.firstRevision(); at <= row.lastRevision(); at++) {
      List<ChangeRow.Change> changes = row.nextChanges();
      if (at < from) {
        continue;
      }
      passed += changes.size();
      List<Revision.Change> selected = select(changes, at, row.hlcOf(at), wanted);
      if (selected == null) {
        wideRevision = at;
        return at - 1;
      }
      if (!selected.isEmpty()) {
        tokens = tokens == null ? TokenRow.read(store, row.firstRevision()) : tokens;
        List<CarriedToken> carried = withHolders(tokens.getOrDefault(at, List.of()));
        found.add(new Revision(at, row.hlcOf(at), carried, selected));
      }
      if (isFull(0)) {
        return at;
      }
    }
    return row.lastRevision();
  }

  private List<CarriedToken> withHolders(List<Guard> tokens) {
    List<CarriedToken> carried = new ArrayList<>(tokens.size());
    for (Guard token : tokens) {
      String holder = holderOf(token);
      carried.add(new CarriedToken(token, holder));
      bytes += token.fence().length() + holder.length();
    }
    return List.copyOf(carried);
  }

  private String holderOf(Guard token) {
    return holders.computeIfAbsent(
        token,
        _ -> {
          FenceHistory.Tenure tenure =
              FenceHistoryRow.read(store, token.fence()).find(token.token());
          return tenure == null ? "" : tenure.holder();
        });
  }

  /** The wanted changes; null if the revision is wide. */
  private @Nullable List<Revision.Change> select(
      List<ChangeRow.Change> changes, long revision, long hlc, Wanted wanted) {
    if (changes.size() > MOST_CHANGES) {
      return null;
    }
    List<Revision.Change> selected = new ArrayList<>();
    long bytesBefore = bytes;
    for (int sub = 0; sub < changes.size(); sub++) {
      ChangeRow.Change change = changes.get(sub);
      Wish wish = wanted.of(change.key());
      if (wish == Wish.NOTHING) {
        continue;
      }
      if (bytes - bytesBefore >= mostBytes) {
        return null;
      }
      selected.add(withValues(change, revision, sub, hlc, wish == Wish.CHANGE_AND_PREVIOUS));
      bytes += selected.getLast().bytes();
    }
    return selected;
  }

  private Revision.Change withValues(
      ChangeRow.Change change, long revision, int sub, long hlc, boolean withPrevious) {
    KeyValue now =
        change.isTombstone()
            ? new KeyValue(change.key(), Version.NO_VALUE, 0, revision, 0, hlc, 0)
            : versionOf(change.key(), revision, sub);
    ChangeRow.Superseded superseded = change.superseded();
    KeyValue previous =
        superseded != null && withPrevious
            ? versionOf(change.key(), superseded.revision(), superseded.sub())
            : null;
    return new Revision.Change(now, superseded != null, previous);
  }

  private KeyValue versionOf(byte[] key, long revision, int sub) {
    byte[] historyKey = Layout.historyKey(key, revision, sub);
    byte @Nullable [] row = store.get(historyKey);
    if (row == null) {
      throw RowDamage.missing(
          String.format(Locale.ROOT, "version %d.%d of key %s", revision, sub, Keys.show(key)),
          "the changes name it");
    }
    Version version = Version.ofHistoryRow(historyKey, row);
    return version.pair(Objects.requireNonNull(version.value()));
  }
}
