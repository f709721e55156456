package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Command.RangeQuery;
import dev.palisade.kv.state.command.Command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.fence.FenceList;
import dev.palisade.kv.state.keys.AnswerBudget;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.Keyspace;
import dev.palisade.kv.state.keys.ListCounts;
import dev.palisade.kv.state.keys.PageReader;
import dev.palisade.kv.state.keys.PastScan;
import dev.palisade.kv.state.keys.RecentRevisions;
import dev.palisade.kv.state.keys.RevisionHistory;
import dev.palisade.kv.state.keys.RevisionLog;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.keys.VersionScan;
import dev.palisade.kv.state.keys.WholeTransaction;
import dev.palisade.kv.state.store.AppliedPosition;
import dev.palisade.kv.state.store.Epochs;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.StateHash;
import dev.palisade.kv.state.store.Store;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state after some batch, which another thread can read while entries are applied. Only for one
 * thread. Close it soon, because the store keeps its data until then.
 */
public final class StateView implements AutoCloseable {
  /** How many versions a long read passes between two calls of its check. */
  private static final int CHECKED_EVERY = 1_024;

  /** Decides whether a long read may continue; called at regular intervals. */
  public interface Check {
    /**
     * Returns if the read may continue.
     *
     * @throws RuntimeException if it must stop; the read then throws this
     */
    void throwIfStopped();
  }

  private final Store snapshot;
  private final AppliedPosition position = new AppliedPosition();
  private final Keyspace keyspace;
  private final RevisionHistory past;
  private final Epochs epochs;

  private final RecentRevisions recent;
  private final ListCounts counts;
  private final List<Guard> liveTokens;

  private StateView(
      Store snapshot, RecentRevisions recent, ListCounts counts, List<Guard> liveTokens) {
    this.liveTokens = liveTokens;
    this.snapshot = snapshot;
    this.recent = recent;
    this.counts = counts;
    byte[] row = snapshot.get(Layout.POSITION_KEY);
    if (row != null) {
      position.readRow(row);
    }
    StateHash unused = new StateHash(0, 0);
    epochs = new Epochs(unused);
    epochs.load(snapshot);
    keyspace = new Keyspace(snapshot, unused, new RevisionLog(unused));
    past = new RevisionHistory(snapshot, position, epochs);
  }

  /** Creates a view of a store with complete batches, as the state machine writes them. */
  static StateView of(
      Store store, RecentRevisions recent, ListCounts counts, List<Guard> liveTokens) {
    Store snapshot = store.snapshot();
    try {
      return new StateView(snapshot, recent, counts, liveTokens);
    } catch (RuntimeException e) {
      snapshot.close();
      throw e;
    }
  }

  /** Answers a query that is within its limits. */
  public Query.Answer read(Query.Scan query, Check check) {
    Limits.Breach breach = Limits.check(query);
    if (breach != null) {
      return new Query.Answer.Refused(new Outcome.Invalid(breach.message()));
    }
    return switch (query) {
      case Query.Range(var range, Query.At.Newest _) when range.shape() == Shape.COUNT ->
          count(range.range(), check);
      case Query.Whole(var range, Query.At.Newest _) when range.shape() == Shape.COUNT ->
          count(range.keys(), check);
      case Query.Range(var range, var at) ->
          switch (past.resolve(at)) {
            case RevisionHistory.Resolved.At(var revision) ->
                new Query.Answer.Ranged(range(range, revision, check), revision);
            case RevisionHistory.Resolved.Unreadable(var reason) ->
                new Query.Answer.Refused(reason);
          };
      case Query.Whole whole ->
          PageReader.isPage(whole.range())
              ? new PageReader(snapshot, keyspace, past, counts, check::throwIfStopped)
                  .answer(whole)
              : reader(check).answer(whole);
      case Query.Txn txn -> WholeTransaction.read(txn, reader(check), liveTokens::contains);
      case Query.ListFences list -> FenceList.page(snapshot, list, position.revision);
    };
  }

  private Query.Answer count(KeyRange range, Check check) {
    long keys =
        Keys.isEmpty(range)
            ? 0
            : counts.ranges().count(snapshot, position, range, check::throwIfStopped);
    return new Query.Answer.Ranged(new RangeResult(List.of(), keys, false), position.revision);
  }

  private KeyReader reader(Check check) {
    return new KeyReader(keyspace, past, AnswerBudget.ofRead(), check::throwIfStopped);
  }

  private RangeResult range(RangeQuery query, long atRevision, Check check) {
    if (Keys.isEmpty(query.range())) {
      return AnswerBudget.nothing(query.shape());
    }
    VersionScan scan =
        atRevision == position.revision
            ? keyspace.scan(query.range(), query.direction())
            : new PastScan(snapshot, query.range(), atRevision, query.direction());
    try (Checked checked = new Checked(scan, check)) {
      return AnswerBudget.readPiece(checked, query);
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

  /** The hash of the state recomputed from every row, as 16 bytes. Slow. */
  public byte[] recomputeHash() {
    return HexFormat.of().parseHex(StateSummary.recomputedHash(snapshot));
  }

  /** The index of the last entry in the state. */
  public long appliedIndex() {
    return position.appliedIndex;
  }

  @Override
  public void close() {
    snapshot.close();
  }

  /** Calls the check at regular intervals. */
  private static final class Checked implements VersionScan {
    private final VersionScan scan;
    private final Check check;
    private int passed;

    Checked(VersionScan scan, Check check) {
      this.scan = scan;
      this.check = check;
    }

    @Override
    public @Nullable Version next() {
      if (++passed % CHECKED_EVERY == 0) {
        check.throwIfStopped();
      }
      return scan.next();
    }

    @Override
    public byte[] valueOf(Version version) {
      return scan.valueOf(version);
    }

    @Override
    public void close() {
      scan.close();
    }
  }
}
