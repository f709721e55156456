package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.fence.FenceList;
import dev.palisade.kv.state.fence.Fences;
import dev.palisade.kv.state.fence.LiveTokens;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.kv.state.keys.DeferredPairs;
import dev.palisade.kv.state.keys.KeyLocks;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.KnownCounts;
import dev.palisade.kv.state.keys.PairSource;
import dev.palisade.kv.state.keys.RecentRevisions;
import dev.palisade.kv.state.keys.RevisionHistory;
import dev.palisade.kv.state.keys.RevisionLog;
import dev.palisade.kv.state.lease.LeasedKeys;
import dev.palisade.kv.state.lease.Leases;
import dev.palisade.kv.state.prefixes.PrefixReader;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MembershipRow;
import dev.palisade.kv.state.store.Rules;
import dev.palisade.kv.state.store.Scratch;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The state after some batch, which another thread can read while entries are applied. Only for one
 * thread at a time. Close it soon, because the store keeps its data until then.
 */
public final class StateView implements AutoCloseable {

  private final Store snapshot;
  private final AppliedPosition position = new AppliedPosition();
  private final Keyspace keyspace;
  private final RevisionHistory past;
  private final Epochs epochs;

  private final RecentRevisions recent;
  private final KnownCounts counts;
  private final Reads reads;
  private final AtomicInteger owners = new AtomicInteger(1);
  private @Nullable Scratch scratch;
  private long keysOfLastQuery;

  /** The work of the query that a pause has interrupted. */
  private @Nullable KeyReader interrupted;

  private StateView(
      Store snapshot,
      Epochs epochs,
      RecentRevisions recent,
      KnownCounts counts,
      LiveTokens liveTokens) {

    this.snapshot = snapshot;
    this.recent = recent;
    this.counts = counts;
    byte[] row = snapshot.get(Layout.POSITION_KEY);
    if (row != null) {
      position.readRow(row);
    }
    StateHash unused = new StateHash(0, 0);
    this.epochs = epochs.copy(unused);
    keyspace = new Keyspace(snapshot, unused, new RevisionLog(unused));
    past = new RevisionHistory(snapshot, position, epochs);
    reads = new Reads(snapshot, new Fences(snapshot, unused, 0), liveTokens, this::rules);
  }

  /** Creates a view of a store with complete batches, as the state machine writes them. */
  static StateView of(
      Store store,
      Epochs epochs,
      RecentRevisions recent,
      KnownCounts counts,
      LiveTokens liveTokens) {
    Store snapshot = store.snapshot();
    try {
      return new StateView(snapshot, epochs, recent, counts, liveTokens);
    } catch (RuntimeException e) {
      snapshot.close();
      throw e;
    }
  }

  /**
   * Answers a query.
   *
   * @param pause is called at regular intervals. If it throws, this passes the exception on; the
   *     next call must have the same query, and continues where this one stopped
   */
  public Query.Answer read(Query.Scan query, Runnable pause) {
    return read(query, Deferral.never(), pause);
  }

  /** The same for a caller that can read the {@link #pairs} of a long answer afterwards. */
  public Query.Answer read(Query query, Deferral deferral, Runnable pause) {
    interrupted =
        interrupted == null ? new KeyReader(keyspace, past, counts, deferral) : interrupted;
    Query.Answer answer = reads.answer(query, interrupted, pause);
    keysOfLastQuery = interrupted.keysRead();
    interrupted = null;
    return answer;
  }

  /** How many keys the current query has read so far, or else the last one. */
  public long keysRead() {
    return interrupted == null ? keysOfLastQuery : interrupted.keysRead();
  }

  /** The first protected prefixes. */
  public List<Query.Protection> protections(int most) {
    return FenceList.firstProtections(snapshot, most, rules());
  }

  /** Searches for the locks that clients build from keys. */
  public KeyLocks keyLocks() {
    return new KeyLocks(snapshot, keyspace, rules());
  }

  private Rules rules() {
    MembershipRow membership = new MembershipRow(new StateHash(0, 0));
    membership.load(snapshot);
    return membership.rules();
  }

  /** Prepares to read what an answer has left out, in pieces of this size. */
  public DeferredPairs pairs(PairSource source, int pieceBytes) {
    return new KeyReader(keyspace, past, counts, Deferral.never())
        .inPieces(source, pieceBytes, this::scratch);
  }

  private Scratch scratch() {
    scratch = scratch == null ? snapshot.scratch() : scratch;
    return scratch;
  }

  /** The next keys of a lease after this one, up to about this size; none after the last. */
  public List<byte[]> keysOf(long lease, byte[] afterKey, int bytes) {
    return LeasedKeys.page(LeasedKeys.after(snapshot, lease, afterKey), bytes);
  }

  /** Up to this many ids of leases after this one, as unsigned numbers; all follow 0. */
  public List<Long> leasesAfter(long lease, int limit) {
    return Leases.idsAfter(snapshot, lease, limit);
  }

  /** Adds an owner. The view stays open until each has closed it, which any thread may do. */
  public StateView retain() {
    owners.incrementAndGet();
    return this;
  }

  /** The next read may be far off, so the store need not wait for it if it is being closed. */
  public void idle() {
    snapshot.idle();
  }

  /** If an interrupted query holds more bytes than these, it drops them and will start again. */
  public void holdAtMost(long bytes) {
    if (interrupted != null && interrupted.budget().heldBytes() > bytes) {
      interrupted = null;
    }
  }

  /**
   * The newest revisions of the state machine. Unlike this view, they change while entries are
   * applied.
   */
  public RecentRevisions recent() {
    return recent;
  }

  /** Reads what revisions have changed. */
  public ChangeReader changes() {
    return new ChangeReader(snapshot, position, epochs);
  }

  /** Reads what prefixes hold. */
  public PrefixReader prefixes() {
    return new PrefixReader(snapshot, position);
  }

  /** How many keys exist. Slow. */
  public long countKeys() {
    long keys = 0;
    try (Store.Cursor rows =
        snapshot.skim(
            new byte[] {Layout.LATEST},
            new byte[] {Layout.LATEST + 1},
            Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        keys++;
      }
    }
    return keys;
  }

  /** The hash of the state recomputed from every row, as 16 bytes. Slow. */
  public byte[] recomputeHash() {
    return HexFormat.of().parseHex(StateSummary.recomputedHash(snapshot));
  }

  @Override
  public void close() {
    if (owners.decrementAndGet() == 0) {
      snapshot.close();
      if (scratch != null) {
        scratch.close();
      }
    }
  }
}
