package dev.palisade.kv.edge.wire;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRange;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.TxnResult;
import dev.palisade.proto.kv.WholeRange;
import java.util.ArrayList;
import java.util.List;

/** Converts whole transactions and ranges from the wire format, and their results to it. */
public final class WireTxns {
  private WireTxns() {}

  /** This transaction and all that are nested in it, in either list. */
  public static List<TxnRequest> withNested(TxnRequest txn) {
    List<TxnRequest> all = new ArrayList<>(List.of(txn));
    for (int i = 0; i < all.size(); i++) {
      for (TxnOperation operation : operationsOf(all.get(i))) {
        if (operation.hasTxn()) {
          all.add(operation.getTxn());
        }
      }
    }
    return all;
  }

  /** The operations of both lists, without those of nested transactions. */
  public static List<TxnOperation> operationsOf(TxnRequest txn) {
    List<TxnOperation> both = new ArrayList<>(txn.getSuccessList());
    both.addAll(txn.getFailureList());
    return both;
  }

  /** Whether a compare or a range on any level names more than one key. */
  public static boolean readsRanges(TxnRequest txn) {
    for (TxnRequest each : withNested(txn)) {
      if (each.getComparesList().stream().anyMatch(compare -> !compare.getRangeEnd().isEmpty())
          || operationsOf(each).stream().anyMatch(op -> !op.getRange().getRangeEnd().isEmpty())) {
        return true;
      }
    }
    return false;
  }

  /** The first key that it names, preferably of an operation; empty if there is none. */
  public static ByteString firstKey(TxnRequest txn) {
    TxnRequest at = txn;
    while (at.getSuccessCount() > 0 && at.getSuccess(0).hasTxn()) {
      at = at.getSuccess(0).getTxn();
    }
    if (at.getSuccessCount() == 0) {
      return at.getComparesCount() == 0 ? ByteString.EMPTY : at.getCompares(0).getKey();
    }
    TxnOperation first = at.getSuccess(0);
    return switch (first.getOperationCase()) {
      case PUT -> first.getPut().getKey();
      case DELETE -> first.getDelete().getKey();
      case GET -> first.getGet().getKey();
      case RANGE -> first.getRange().getKey();
      case TXN, OPERATION_NOT_SET -> ByteString.EMPTY;
    };
  }

  /**
   * Refuses a field that only a whole transaction may have; it must not be ignored.
   *
   * @throws IllegalArgumentException if it is set
   */
  static void refuseUnlessWhole(boolean isSet, String field) {
    if (isSet) {
      throw new IllegalArgumentException(field + " needs 'whole'; set that too");
    }
  }

  /**
   * The tree of a whole transaction.
   *
   * @throws IllegalArgumentException if it is too deep, or its fields contradict each other
   */
  static Step.Choice root(TxnRequest txn) {
    return choice(txn, 1);
  }

  private static Step.Choice choice(TxnRequest txn, int depth) {
    if (depth > Limits.TXN_DEPTH) {
      throw new IllegalArgumentException(
          "the transaction has more than %d levels; nest it less deeply"
              .formatted(Limits.TXN_DEPTH));
    }
    if (depth > 1 && txn.getGuardsCount() > 0) {
      throw new IllegalArgumentException(
          "a nested transaction cannot have guards; give them to the outermost, or compare the token");
    }
    List<Condition> conditions = new ArrayList<>(txn.getComparesCount());
    txn.getComparesList().forEach(compare -> conditions.add(condition(compare)));
    return new Step.Choice(
        conditions, steps(txn.getSuccessList(), depth), steps(txn.getFailureList(), depth));
  }

  private static List<Step> steps(List<TxnOperation> operations, int depth) {
    List<Step> steps = new ArrayList<>(operations.size());
    for (TxnOperation operation : operations) {
      steps.add(
          switch (operation.getOperationCase()) {
            case PUT -> put(operation.getPut());
            case DELETE ->
                new Step.Delete(
                    WireCommands.range(
                        operation.getDelete().getKey(), operation.getDelete().getRangeEnd()),
                    operation.getDelete().getReturnPrevious());
            case GET -> new Step.Get(operation.getGet().getKey().toByteArray());
            case RANGE -> range(operation.getRange());
            case TXN -> choice(operation.getTxn(), depth + 1);
            case OPERATION_NOT_SET ->
                throw new IllegalArgumentException(
                    "an operation of the transaction is empty; set one of put, delete, get, range, txn");
          });
    }
    return steps;
  }

  private static Step put(TxnPut put) {
    if (put.getKeepValue() && !put.getValue().isEmpty()) {
      throw new IllegalArgumentException("a put has a value and keep_value; give one of them");
    }
    if (put.getKeepLease() && put.getLease() != 0) {
      throw new IllegalArgumentException("a put has a lease and keep_lease; give one of them");
    }
    return new Step.Put(
        put.getKey().toByteArray(),
        put.getKeepValue() ? null : put.getValue().toByteArray(),
        put.getKeepLease() ? null : Long.valueOf(put.getLease()),
        put.getReturnPrevious());
  }

  private static Step range(TxnRange range) {
    if (range.getWhole().getMaxBytes() != 0) {
      throw new IllegalArgumentException(
          "a range in a transaction cannot have max_bytes; give it a limit");
    }
    long revision = range.getAtRevision();
    return new Step.Range(
        wholeRange(
            WireCommands.range(range.getKey(), range.getRangeEnd()),
            range.getLimit(),
            WireCommands.direction(range.getDescending()),
            WireCommands.shape(range.getCountOnly(), range.getKeysOnly()),
            range.getWhole()),
        revision == 0
            ? new At.Newest()
            : range.getAfterCompacted() ? new At.Watchable(revision) : new At.Revision(revision));
  }

  static RangeQuery wholeRange(
      KeyRange keys, long limit, Direction direction, Shape shape, WholeRange whole) {
    RangeQuery.Order order =
        switch (whole.getOrder()) {
          case KEY -> RangeQuery.Order.KEY;
          case VERSION -> RangeQuery.Order.VERSION;
          case CREATE_REVISION -> RangeQuery.Order.CREATE_REVISION;
          case MOD_REVISION -> RangeQuery.Order.MOD_REVISION;
          case VALUE -> RangeQuery.Order.VALUE;
          case UNRECOGNIZED ->
              throw new IllegalArgumentException("unknown order " + whole.getOrderValue());
        };
    return new RangeQuery(
        keys,
        limit,
        new RangeQuery.Sorting(order, direction),
        shape,
        new RangeQuery.Window(whole.getMinModRevision(), whole.getMaxModRevision()),
        new RangeQuery.Window(whole.getMinCreateRevision(), whole.getMaxCreateRevision()),
        new RangeQuery.Extent(
            true, Math.clamp(Integer.toUnsignedLong(whole.getMaxBytes()), 0, Limits.ANSWER_BYTES)));
  }

  private static Condition condition(Compare compare) {
    return switch (compare.getTarget()) {
      case VALUE ->
          new Condition.Value(
              WireCommands.range(compare.getKey(), compare.getRangeEnd()),
              WireCommands.operator(compare),
              compare.getValue().toByteArray());
      case VERSION -> number(compare, Condition.Field.VERSION);
      case CREATE_REVISION -> number(compare, Condition.Field.CREATE_REVISION);
      case MOD_REVISION -> number(compare, Condition.Field.MOD_REVISION);
      case LEASE -> number(compare, Condition.Field.LEASE);
      case TOKEN -> token(compare);
      case UNRECOGNIZED ->
          throw new IllegalArgumentException("unknown compare target " + compare.getTargetValue());
    };
  }

  private static Condition number(Compare compare, Condition.Field field) {
    return new Condition.Number(
        WireCommands.range(compare.getKey(), compare.getRangeEnd()),
        WireCommands.operator(compare),
        field,
        compare.getNumber());
  }

  private static Condition token(Compare compare) {
    if (compare.getOperator() != Compare.Operator.EQUAL
        || !compare.getRangeEnd().isEmpty()
        || !compare.getKey().isValidUtf8()) {
      throw new IllegalArgumentException(
          "invalid compare of a token; expected the name of one fence in UTF-8, and the operator EQUAL");
    }
    return new Condition.Token(new Guard(compare.getKey().toStringUtf8(), compare.getNumber()));
  }

  /**
   * The response to a whole transaction.
   *
   * @param hlc 0 if it ran as a read
   */
  static TxnResponse.Builder response(StepResult.Chosen chosen, long hlc, boolean stale) {
    TxnResponse.Builder response =
        TxnResponse.newBuilder()
            .setSucceeded(chosen.succeeded())
            .setRevision(chosen.revision())
            .setHlc(hlc);
    chosen.results().forEach(result -> response.addResults(result(result, hlc, stale)));
    return response;
  }

  private static TxnResult.Builder result(StepResult step, long hlc, boolean stale) {
    TxnResult.Builder result = TxnResult.newBuilder();
    return switch (step) {
      case StepResult.Put(var previous, var revision) ->
          result.setPut(WireOutcomes.put(previous).setRevision(revision).setHlc(hlc));
      case StepResult.Delete(var deleted, var previous, var revision) ->
          result.setDelete(
              WireOutcomes.delete(deleted, previous).setRevision(revision).setHlc(hlc));
      case StepResult.Get(var found, var revision) ->
          result.setGet(
              WireOutcomes.get(found)
                  .setRevision(revision)
                  .setNewestRevision(revision)
                  .setStale(stale));
      case StepResult.Range(var range, var readRevision, var revision) ->
          result.setRange(
              WireOutcomes.range(range)
                  .setRevision(readRevision)
                  .setNewestRevision(revision)
                  .setStale(stale));
      case StepResult.Chosen chosen -> result.setTxn(response(chosen, hlc, stale));
    };
  }
}
