package dev.palisade.kv.edge.wire;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.ListFencesRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.TxnRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts reads from the wire format to queries of the state machine. */
public final class WireQueries {
  /**
   * A query.
   *
   * @param guards tokens that must be live
   * @param stale whether any replica may answer it from its applied state
   */
  public record Lookup(Query query, List<Guard> guards, boolean stale) {
    /** Without tokens. */
    Lookup(Query query, boolean stale) {
      this(query, List.of(), stale);
    }
  }

  private static final int MOST_LISTED = 1_000;

  private WireQueries() {}

  /**
   * The query of a read; null if the operation is not a read.
   *
   * @throws IllegalArgumentException if a field has a value that no version of the protocol knows
   */
  public static @Nullable Lookup lookup(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GET -> get(operation.getGet());
      case RANGE -> range(operation.getRange());
      case TXN -> operation.getTxn().hasRead() ? txn(operation.getTxn()) : null;
      case CHECK ->
          new Lookup(
              new Query.CheckFence(
                  operation.getCheck().getFence(), operation.getCheck().getToken()),
              isStale(operation.getCheck().getConsistency()));
      case LIST_FENCES -> listFences(operation.getListFences());
      case FENCE_HISTORY ->
          new Lookup(
              new Query.PastOfFence(operation.getFenceHistory().getFence()),
              isStale(operation.getFenceHistory().getConsistency()));
      case PUT,
          DELETE,
          COMPACT,
          GRANT,
          RELEASE,
          DECLARE_EXTERNAL,
          PROTECT,
          UNPROTECT,
          DELETE_FENCE,
          END_HOLDINGS,
          OPEN_SESSION,
          KEEP_ALIVE,
          CLOSE_SESSION,
          GRANT_LEASE,
          RENEW_LEASES,
          LEASE_TIME_TO_LIVE,
          REVOKE_LEASE,
          FENCED_REVOKE,
          LIST_LEASES,
          ACQUIRE,
          AWAIT,
          LEAVE,
          PROCLAIM,
          OBSERVE,
          LIST_PLACES,
          CHANGE_ACCESS,
          LIST_ACCESS,
          SET_QUOTA,
          REMOVE_QUOTA,
          LIST_QUOTAS,
          WHO,
          REQUEST_NOT_SET ->
          null;
    };
  }

  private static Lookup get(GetRequest get) {
    At at =
        get.hasAsOfToken()
            ? asOf(get.getAsOfToken(), get.getAtRevision(), get.getAtHlc())
            : at(get.getAtRevision(), get.getAtHlc());
    byte[] key = get.getKey().toByteArray();
    At moment = get.getAfterCompacted() ? watchable(at) : at;
    return new Lookup(
        get.getLastChange() ? new Query.LastChange(key, moment) : new Query.Get(key, moment),
        WireCommands.guards(get.getGuardsList()),
        isStale(get.getConsistency()));
  }

  private static Lookup range(RangeRequest range) {
    KeyRange keys = WireCommands.range(range.getKey(), range.getRangeEnd());
    Direction direction = WireCommands.direction(range.getDescending());
    Shape shape = WireCommands.shape(range.getCountOnly(), range.getKeysOnly());
    At asked =
        range.hasAsOfToken()
            ? asOf(range.getAsOfToken(), range.getAtRevision(), range.getAtHlc())
            : at(range.getAtRevision(), range.getAtHlc());
    At at = range.getAfterCompacted() ? watchable(asked) : asked;
    RangeQuery query =
        range.hasWhole()
            ? WireTxns.wholeRange(keys, range.getLimit(), direction, shape, range.getWhole())
            : WireCommands.rangeQuery(keys, range.getLimit(), direction, shape);
    return new Lookup(
        new Query.Range(query, at),
        WireCommands.guards(range.getGuardsList()),
        isStale(range.getConsistency()));
  }

  private static Lookup txn(TxnRequest txn) {
    WireTxns.refuseUnlessWhole(!txn.getWhole(), "a transaction that runs as a read");
    return new Lookup(
        new Query.Txn(WireTxns.root(txn)),
        WireCommands.guards(txn.getGuardsList()),
        isStale(txn.getRead()));
  }

  private static At watchable(At at) {
    return at instanceof At.Revision(var revision) ? new At.Watchable(revision) : at;
  }

  private static Lookup listFences(ListFencesRequest list) {
    long limit = Integer.toUnsignedLong(list.getLimit());
    int bound = limit == 0 ? Limits.FENCES_LISTED : (int) Math.min(limit, Limits.FENCES_LISTED);
    return new Lookup(
        new Query.ListFences(list.getAfterFence(), list.getAfterPrefix().toByteArray(), bound),
        isStale(list.getConsistency()));
  }

  private static At asOf(dev.palisade.proto.kv.Guard token, long revision, long hlc) {
    if (revision != 0 || hlc != 0) {
      throw new IllegalArgumentException(
          "as_of_token cannot be combined with at_revision and at_hlc; give one of them");
    }
    return new At.Token(WireCommands.guard(token));
  }

  private static At at(long revision, long hlc) {
    if (revision != 0 && hlc != 0) {
      throw new IllegalArgumentException(
          "at_revision " + revision + " and at_hlc " + hlc + " are both set; give one of them");
    }
    if (revision != 0) {
      return new At.Revision(revision);
    }
    return hlc != 0 ? new At.Hlc(hlc) : new At.Newest();
  }

  private static boolean isStale(Consistency consistency) {
    return switch (consistency) {
      case LINEARIZABLE -> false;
      case STALE -> true;
      case UNRECOGNIZED ->
          throw new IllegalArgumentException("unknown consistency; give LINEARIZABLE or STALE");
    };
  }

  /** How many leases or places a list has at most, if its request names this limit. */
  public static int limitOfList(int requested) {
    return requested == 0
        ? MOST_LISTED
        : (int) Math.min(Integer.toUnsignedLong(requested), MOST_LISTED);
  }
}
