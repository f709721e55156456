package dev.palisade.kv.edge.wire;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Condition.Operator;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.TxnFenceResult;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRange;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.TxnResult;
import dev.palisade.proto.kv.TxnTakeFence;
import dev.palisade.proto.kv.WholeRange;
import java.util.ArrayList;
import java.util.List;

/** Converts transactions and ranges from the wire format, and their results to it. */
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
    TxnRequest at = innermost(txn);
    if (at.getSuccessCount() == 0) {
      return at.getComparesCount() == 0 ? ByteString.EMPTY : at.getCompares(0).getKey();
    }
    TxnOperation first = at.getSuccess(0);
    return switch (first.getOperationCase()) {
      case PUT -> first.getPut().getKey();
      case DELETE -> first.getDelete().getKey();
      case GET -> first.getGet().getKey();
      case RANGE -> first.getRange().getKey();
      case TAKE_FENCE -> first.getTakeFence().getFenceBytes();
      case GET_FENCE -> first.getGetFenceBytes();
      case RELEASE_FENCE -> first.getReleaseFence().getFenceBytes();
      case TXN, OPERATION_NOT_SET -> ByteString.EMPTY;
    };
  }

  /** The operation that has the {@link #firstKey}; an empty one if there is none. */
  public static TxnOperation firstOperation(TxnRequest txn) {
    TxnRequest at = innermost(txn);
    return at.getSuccessCount() == 0 ? TxnOperation.getDefaultInstance() : at.getSuccess(0);
  }

  private static TxnRequest innermost(TxnRequest txn) {
    TxnRequest at = txn;
    while (at.getSuccessCount() > 0 && at.getSuccess(0).hasTxn()) {
      at = at.getSuccess(0).getTxn();
    }
    return at;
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
   * The tree of a transaction.
   *
   * @throws IllegalArgumentException if it is too deep, or its fields contradict each other
   */
  static Step.Choice root(TxnRequest txn) {
    if (!txn.getWhole()) {
      requireFlat(txn);
    }
    return choice(txn, txn.getWhole(), 1);
  }

  static Command command(TxnRequest txn) {
    Dialect dialect = txn.getWhole() ? Dialect.WHOLE : Dialect.PAGED;
    return new Command.Txn(
        root(txn), WireCommands.guards(txn.getGuardsList()), dialect, txn.getEndLease());
  }

  /** Nodes that do not know these fields would ignore them. */
  private static void requireFlat(TxnRequest txn) {
    for (Compare compare : txn.getComparesList()) {
      refuseUnlessWhole(!compare.getRangeEnd().isEmpty(), "a compare of a range");
      refuseUnlessWhole(compare.getTarget() == Compare.Target.LEASE, "a compare of a lease");
      refuseUnlessWhole(compare.getTarget() == Compare.Target.TOKEN, "a compare of a token");
      refuseUnlessWhole(compare.getTarget() == Compare.Target.FREE, "a compare of a fence");
    }
    for (TxnOperation operation : operationsOf(txn)) {
      refuseUnlessWhole(operation.hasTxn(), "a nested transaction");
      refuseUnlessWhole(operation.getPut().getKeepValue(), "keep_value");
      refuseUnlessWhole(operation.getPut().getKeepLease(), "keep_lease");
      refuseUnlessWhole(operation.getRange().hasWhole(), "a transaction with a whole range");
      refuseUnlessWhole(operation.getRange().getAtRevision() != 0, "at_revision in a transaction");
      refuseUnlessWhole(isOfFence(operation), "an operation on a fence");
    }
  }

  private static boolean isOfFence(TxnOperation operation) {
    return operation.hasTakeFence() || operation.hasGetFence() || operation.hasReleaseFence();
  }

  private static Step.Choice choice(TxnRequest txn, boolean isWhole, int depth) {
    if (depth > Limits.TXN_DEPTH) {
      throw new IllegalArgumentException(
          "the transaction has more than %d levels; nest it less deeply"
              .formatted(Limits.TXN_DEPTH));
    }
    if (depth > 1 && txn.getGuardsCount() > 0) {
      throw new IllegalArgumentException(
          "a nested transaction cannot have guards; give them to the outermost, or compare the token");
    }
    if (txn.getEndLease() != 0 && (depth > 1 || txn.hasRead())) {
      throw new IllegalArgumentException(
          "a nested transaction or a read cannot end a lease; set end_lease on an outermost write");
    }
    List<Condition> conditions = new ArrayList<>(txn.getComparesCount());
    txn.getComparesList().forEach(compare -> conditions.add(condition(compare)));
    return new Step.Choice(
        conditions,
        steps(txn.getSuccessList(), isWhole, depth),
        steps(txn.getFailureList(), isWhole, depth));
  }

  private static List<Step> steps(List<TxnOperation> operations, boolean isWhole, int depth) {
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
            case RANGE -> isWhole ? range(operation.getRange()) : page(operation.getRange());
            case TAKE_FENCE -> take(operation.getTakeFence());
            case GET_FENCE -> new Step.GetFence(operation.getGetFence());
            case RELEASE_FENCE ->
                new Step.ReleaseFence(WireCommands.guard(operation.getReleaseFence()));
            case TXN -> choice(operation.getTxn(), isWhole, depth + 1);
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

  private static Step take(TxnTakeFence take) {
    return new Step.TakeFence(take.getFence(), take.getHolder(), take.getLease());
  }

  private static Step page(TxnRange range) {
    return new Step.Range(
        WireCommands.rangeQuery(
            WireCommands.range(range.getKey(), range.getRangeEnd()),
            range.getLimit(),
            WireCommands.direction(range.getDescending()),
            WireCommands.shape(range.getCountOnly(), range.getKeysOnly())),
        new At.Newest());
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

  public static RangeQuery wholeRange(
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
              operator(compare),
              compare.getValue().toByteArray());
      case VERSION -> number(compare, Condition.Field.VERSION);
      case CREATE_REVISION -> number(compare, Condition.Field.CREATE_REVISION);
      case MOD_REVISION -> number(compare, Condition.Field.MOD_REVISION);
      case LEASE -> number(compare, Condition.Field.LEASE);
      case TOKEN -> new Condition.Token(new Guard(fenceOf(compare), compare.getNumber()));
      case FREE -> new Condition.Free(fenceOf(compare));
      case UNRECOGNIZED ->
          throw new IllegalArgumentException("unknown compare target " + compare.getTargetValue());
    };
  }

  private static Condition number(Compare compare, Condition.Field field) {
    return new Condition.Number(
        WireCommands.range(compare.getKey(), compare.getRangeEnd()),
        operator(compare),
        field,
        compare.getNumber());
  }

  private static String fenceOf(Compare compare) {
    if (compare.getOperator() != Compare.Operator.EQUAL
        || !compare.getRangeEnd().isEmpty()
        || !compare.getKey().isValidUtf8()) {
      throw new IllegalArgumentException(
          "invalid compare of a token; expected the name of one fence in UTF-8, and the operator EQUAL");
    }
    return compare.getKey().toStringUtf8();
  }

  /**
   * The response to a transaction.
   *
   * @param hlc 0 if it ran as a read
   */
  static TxnResponse.Builder response(
      StepResult.Chosen chosen, Dialect dialect, long hlc, boolean stale) {
    TxnResponse.Builder response =
        TxnResponse.newBuilder()
            .setSucceeded(chosen.succeeded())
            .setRevision(chosen.revision())
            .setHlc(hlc);
    for (StepResult step : chosen.results()) {
      // Only a whole transaction reports the revision after each step.
      long revision = dialect == Dialect.WHOLE ? step.revision() : chosen.revision();
      response.addResults(result(step, dialect, revision, hlc, stale));
    }
    return response;
  }

  private static TxnResult.Builder result(
      StepResult step, Dialect dialect, long revision, long hlc, boolean stale) {
    TxnResult.Builder result = TxnResult.newBuilder();
    boolean isWhole = dialect == Dialect.WHOLE;
    long newest = isWhole ? revision : 0;
    return switch (step) {
      case StepResult.Put(var previous, _) ->
          result.setPut(WireOutcomes.put(previous).setRevision(revision).setHlc(hlc));
      case StepResult.Delete(var deleted, var previous, _) ->
          result.setDelete(
              WireOutcomes.delete(deleted, previous).setRevision(revision).setHlc(hlc));
      case StepResult.Get(var found, _) ->
          result.setGet(
              WireOutcomes.get(found)
                  .setRevision(revision)
                  .setNewestRevision(newest)
                  .setStale(stale));
      case StepResult.Range(var range, var readRevision, _) ->
          result.setRange(
              WireOutcomes.range(range)
                  .setRevision(isWhole ? readRevision : revision)
                  .setNewestRevision(newest)
                  .setStale(stale));
      case StepResult.Fence(var token, var holder, _) ->
          result.setFence(
              TxnFenceResult.newBuilder().setToken(token).setHolder(holder).setRevision(revision));
      case StepResult.Chosen chosen -> result.setTxn(response(chosen, dialect, hlc, stale));
    };
  }

  private static Operator operator(Compare compare) {
    return switch (compare.getOperator()) {
      case EQUAL -> Operator.EQUAL;
      case NOT_EQUAL -> Operator.NOT_EQUAL;
      case GREATER -> Operator.GREATER;
      case LESS -> Operator.LESS;
      case UNRECOGNIZED ->
          throw new IllegalArgumentException(
              "unknown compare operator " + compare.getOperatorValue());
    };
  }
}
