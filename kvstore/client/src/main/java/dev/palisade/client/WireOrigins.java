package dev.palisade.client;

import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.KeyRead;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.TxnResult;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.proto.kv.WholeRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Tells {@link Origins} the numbers in answers, and writes the origins of the numbers in requests
 * into them. A request that carries no such number names no cluster, so any cluster serves it.
 * Thread-safe.
 */
final class WireOrigins {
  private final Origins origins = new Origins();

  /** The identity of the cluster that answered last. */
  long current() {
    return origins.current();
  }

  /** The cluster that granted a lease to this client. */
  long ofLease(long lease) {
    return origins.ofLease(lease);
  }

  /** The cluster that has shown a revision to this client. */
  long ofRevision(long revision) {
    return origins.ofRevision(revision);
  }

  // Answers. Each is noted at once, because the connections of a client may reach two clusters.

  /**
   * Notes an answer, or the error of an attempt.
   *
   * @param request is only built if its names are needed
   */
  void note(Supplier<Operation> request, Result result) {
    synchronized (origins) {
      if (result.getTerm() != 0 || result.getError().hasOtherCluster()) {
        origins.heardFromLeader(result.getCluster());
      } else {
        origins.heardFrom(result.getCluster());
      }
      noteNumbers(request, result);
    }
  }

  /** Notes changes that a watch got. */
  void note(long cluster, WatchRevision changes) {
    synchronized (origins) {
      noteProgress(cluster, changes.getRevision());
      changes.getEventsList().forEach(event -> note(event.getKv()));
    }
  }

  /** Notes that a watch has everything up to this revision. */
  void noteProgress(long cluster, long revision) {
    synchronized (origins) {
      origins.heardFrom(cluster);
      origins.showed(revision);
    }
  }

  private void noteNumbers(Supplier<Operation> request, Result result) {
    switch (result.getOutcomeCase()) {
      case PUT -> {
        origins.showed(result.getPut().getRevision());
        if (origins.hasChanged()) {
          origins.showed(request.get().getPut().getKey(), result.getPut().getRevision());
        }
      }
      case GET -> note(result.getGet().getRevision(), List.of(result.getGet().getKv()));
      case DELETE -> origins.showed(result.getDelete().getRevision());
      case RANGE -> note(result.getRange().getRevision(), result.getRange().getKvsList());
      case TXN -> note(request, result.getTxn());
      case GRANT -> noteToken(request.get().getGrant().getFence(), result.getGrant().getToken());
      case ACQUIRE -> {
        noteToken(request.get().getAcquire().getLock(), result.getAcquire().getToken());
        note(result.getAcquire().getReadsList());
        if (result.getAcquire().hasGranted()) {
          origins.grantedLease(result.getAcquire().getGranted().getLease());
        }
      }
      case AWAIT -> {
        noteToken(request.get().getAwait().getLock(), result.getAwait().getToken());
        note(result.getAwait().getReadsList());
      }
      case GRANT_LEASE -> origins.grantedLease(result.getGrantLease().getLease());
      case RELEASE -> origins.showed(result.getRelease().getRevision());
      case CHECK -> origins.showed(result.getCheck().getRevision());
      case PROCLAIM -> origins.showed(result.getProclaim().getRevision());
      default -> {}
    }
  }

  private void note(List<KeyRead> reads) {
    reads.forEach(read -> note(read.getGet().getRevision(), List.of(read.getGet().getKv())));
  }

  private void note(Supplier<Operation> request, TxnResponse answer) {
    origins.showed(answer.getRevision());
    if (origins.hasChanged()
        || answer.getResultsList().stream().anyMatch(each -> each.hasFence() || each.hasTxn())) {
      noteSteps(request.get().getTxn(), answer);
    }
  }

  private void noteSteps(TxnRequest txn, TxnResponse answer) {
    List<TxnOperation> ran = answer.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
    for (int i = 0; i < Math.min(ran.size(), answer.getResultsCount()); i++) {
      TxnResult result = answer.getResults(i);
      TxnOperation step = ran.get(i);
      switch (step.getOperationCase()) {
        case PUT -> origins.showed(step.getPut().getKey(), result.getPut().getRevision());
        case TAKE_FENCE -> noteToken(step.getTakeFence().getFence(), result.getFence().getToken());
        case GET -> note(result.getGet().getKv());
        case RANGE -> result.getRange().getKvsList().forEach(this::note);
        case TXN -> noteSteps(step.getTxn(), result.getTxn());
        default -> {}
      }
    }
  }

  private void note(long revision, List<KeyValue> pairs) {
    origins.showed(revision);
    if (origins.hasChanged()) {
      pairs.forEach(this::note);
    }
  }

  private void note(KeyValue pair) {
    origins.showed(pair.getKey(), pair.getModRevision());
    origins.showed(pair.getKey(), pair.getCreateRevision());
  }

  private void noteToken(String fence, long token) {
    if (token != 0) {
      origins.grantedToken(fence, token);
      origins.showed(token); // A token is a revision.
    }
  }

  // Requests.

  /** Names the origin of each number in the operation whose origin it does not name yet. */
  void label(Operation.Builder operation) {
    tokensOf(operation).forEach(this::label);
    if (operation.getLeaseCluster() == Origins.UNKNOWN) {
      operation.setLeaseCluster(originOfAttached(operation));
    }
    if (operation.getCluster() == Origins.UNKNOWN || operation.hasTxn()) {
      operation.setCluster(doubtful(operation.getCluster(), originOfRest(operation)));
    }
  }

  /** The start with the origins of its first revision and of its tokens. */
  WatchStart labelled(WatchStart start) {
    WatchStart.Builder labelled = start.toBuilder();
    labelled.getUntilFencedBuilderList().forEach(this::label);
    if (start.getCluster() == Origins.UNKNOWN && start.getFromRevision() > 1) {
      labelled.setCluster(origins.ofBound(start.getFromRevision()));
    }
    return labelled.build();
  }

  private void label(Guard.Builder token) {
    if (token.getCluster() == Origins.UNKNOWN) {
      token.setCluster(origins.ofToken(token.getFence(), token.getToken()));
    }
  }

  private static List<Guard.Builder> tokensOf(Operation.Builder operation) {
    List<Guard.Builder> tokens = new ArrayList<>(0);
    if (operation.getPut().getGuardsCount() > 0) {
      tokens.addAll(operation.getPutBuilder().getGuardsBuilderList());
    }
    if (operation.getGet().getGuardsCount() > 0) {
      tokens.addAll(operation.getGetBuilder().getGuardsBuilderList());
    }
    if (operation.getGet().hasAsOfToken()) {
      tokens.add(operation.getGetBuilder().getAsOfTokenBuilder());
    }
    if (operation.getRange().getGuardsCount() > 0) {
      tokens.addAll(operation.getRangeBuilder().getGuardsBuilderList());
    }
    if (operation.getRange().hasAsOfToken()) {
      tokens.add(operation.getRangeBuilder().getAsOfTokenBuilder());
    }
    if (operation.getGrant().hasParent()) {
      tokens.add(operation.getGrantBuilder().getParentBuilder());
    }
    switch (operation.getRequestCase()) {
      case DELETE -> tokens.addAll(operation.getDeleteBuilder().getGuardsBuilderList());
      case TXN -> addTokens(operation.getTxnBuilder(), tokens);
      case FENCED_REVOKE ->
          tokens.addAll(operation.getFencedRevokeBuilder().getGuardsBuilderList());
      case PROTECT -> tokens.addAll(operation.getProtectBuilder().getGuardsBuilderList());
      case UNPROTECT -> tokens.addAll(operation.getUnprotectBuilder().getGuardsBuilderList());
      case RELEASE -> tokens.add(operation.getReleaseBuilder().getGuardBuilder());
      case PROCLAIM -> tokens.add(operation.getProclaimBuilder().getGuardBuilder());
      default -> {}
    }
    return tokens;
  }

  private static void addTokens(TxnRequest.Builder txn, List<Guard.Builder> tokens) {
    tokens.addAll(txn.getGuardsBuilderList());
    if (txn.getSuccessList().stream().anyMatch(WireOrigins::mayHaveToken)) {
      txn.getSuccessBuilderList().forEach(step -> addTokens(step, tokens));
    }
    if (txn.getFailureList().stream().anyMatch(WireOrigins::mayHaveToken)) {
      txn.getFailureBuilderList().forEach(step -> addTokens(step, tokens));
    }
  }

  private static boolean mayHaveToken(TxnOperation step) {
    return step.hasTxn() || step.hasReleaseFence();
  }

  private static void addTokens(TxnOperation.Builder step, List<Guard.Builder> tokens) {
    if (step.hasReleaseFence()) {
      tokens.add(step.getReleaseFenceBuilder());
    } else if (step.hasTxn()) {
      addTokens(step.getTxnBuilder(), tokens);
    }
  }

  private long originOfAttached(Operation.Builder operation) {
    if (!operation.hasTxn()) {
      return originOfLease(operation.getPut().getLease());
    }
    return originOf(
        operation.getTxn(),
        compare ->
            originOfLease(compare.getTarget() == Compare.Target.LEASE ? compare.getNumber() : 0),
        step ->
            originOfLease(
                step.hasPut() ? step.getPut().getLease() : step.getTakeFence().getLease()));
  }

  /** The most doubtful origin among the compares and steps of all levels. */
  private long originOf(
      TxnRequest txn, ToLongFunction<Compare> ofCompare, ToLongFunction<TxnOperation> ofStep) {
    long origin = Origins.UNKNOWN;
    for (Compare compare : txn.getComparesList()) {
      origin = doubtful(origin, ofCompare.applyAsLong(compare));
    }
    for (TxnOperation step : TxnRequests.operationsOf(txn)) {
      long next =
          step.hasTxn() ? originOf(step.getTxn(), ofCompare, ofStep) : ofStep.applyAsLong(step);
      origin = doubtful(origin, next);
    }
    return origin;
  }

  private long originOfRest(Operation.Builder operation) {
    return switch (operation.getRequestCase()) {
      case GET -> originOfRevision(operation.getGet().getAtRevision());
      case RANGE ->
          originOfRange(operation.getRange().getAtRevision(), operation.getRange().getWhole());
      case COMPACT ->
          operation.getCompact().getKeep() == 0
              ? originOfRevision(operation.getCompact().getRevision())
              : Origins.UNKNOWN;
      case TXN -> originOf(operation.getTxn(), this::originOf, this::originOfStep);
      case CHECK ->
          origins.ofToken(operation.getCheck().getFence(), operation.getCheck().getToken());
      case ACQUIRE -> originOfLease(operation.getAcquire().getLease());
      case RENEW_LEASES -> originOfLease(operation.getRenewLeases().getLeases(0));
      case LEASE_TIME_TO_LIVE -> originOfLease(operation.getLeaseTimeToLive().getLease());
      case FENCED_REVOKE -> originOfLease(operation.getFencedRevoke().getLease());
      case REVOKE_LEASE -> originOfLease(operation.getRevokeLease().getLease());
      default -> Origins.UNKNOWN;
    };
  }

  /** A comparison with 0 asks whether the key exists, which means the same in any cluster. */
  private long originOf(Compare compare) {
    if (compare.getTarget() == Compare.Target.TOKEN) {
      return origins.ofToken(compare.getKey().toStringUtf8(), compare.getNumber());
    }
    boolean isOfRevision =
        compare.getTarget() == Compare.Target.MOD_REVISION
            || compare.getTarget() == Compare.Target.CREATE_REVISION;
    if (!isOfRevision || compare.getNumber() <= 0) {
      return Origins.UNKNOWN;
    }
    return switch (compare.getOperator()) {
      case GREATER, LESS -> origins.ofBound(compare.getNumber());
      default ->
          compare.getRangeEnd().isEmpty()
              ? origins.ofRevision(compare.getKey(), compare.getNumber())
              : origins.ofRevision(compare.getNumber());
    };
  }

  private long originOfStep(TxnOperation step) {
    return originOfRange(step.getRange().getAtRevision(), step.getRange().getWhole());
  }

  private long originOfRange(long atRevision, WholeRange filters) {
    long origin = originOfRevision(atRevision);
    for (long least : List.of(filters.getMinModRevision(), filters.getMinCreateRevision())) {
      origin = doubtful(origin, least <= 1 ? Origins.UNKNOWN : origins.ofBound(least));
    }
    for (long most : List.of(filters.getMaxModRevision(), filters.getMaxCreateRevision())) {
      // An upper bound is a revision that was shown, or the one before it.
      origin = doubtful(origin, most == 0 ? Origins.UNKNOWN : origins.ofBound(most + 1));
    }
    return origin;
  }

  private long originOfRevision(long revision) {
    return revision == 0 ? Origins.UNKNOWN : origins.ofRevision(revision);
  }

  private long originOfLease(long lease) {
    return lease == 0 ? Origins.UNKNOWN : origins.ofLease(lease);
  }

  /** Of two origins in one request, the one that the current cluster may have to refuse. */
  private long doubtful(long one, long other) {
    return other == Origins.UNKNOWN || (one != Origins.UNKNOWN && other == current()) ? one : other;
  }
}
