package dev.palisade.kv.edge;

import dev.palisade.kv.edge.admission.WorkClass;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.BatchOrder;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.IdentityCheck;
import dev.palisade.kv.edge.call.IdentityRecheck;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.forward.Forwarding;
import dev.palisade.kv.edge.lease.Leases;
import dev.palisade.kv.edge.lock.AwaitedLock;
import dev.palisade.kv.edge.lock.LockLookup;
import dev.palisade.kv.edge.lock.LockWaiters;
import dev.palisade.kv.edge.lock.ObservedLock;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.read.AccessLookup;
import dev.palisade.kv.edge.read.Lookups;
import dev.palisade.kv.edge.read.QuotaLookup;
import dev.palisade.kv.edge.session.KeepAlive;
import dev.palisade.kv.edge.session.SessionExpiry;
import dev.palisade.kv.edge.wire.WireCommands;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireQueries;
import dev.palisade.kv.edge.write.Writes;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where every operation begins, from a unary call or a stream: it is decoded, and goes on as a
 * write, a lookup or another reading. Thread-safe; never blocks.
 */
record Operations(
    Calls calls,
    Writes writes,
    Lookups lookups,
    Reads reads,
    SessionExpiry sessions,
    Leases leases,
    LockWaiters lockWaiters,
    Forwarding forwarding,
    ClientTurns turns) {
  /** When a client should ask again a node that has no room for its connection. */
  private static final long FULL_RETRY_MILLIS = 1_000;

  /** Accepts operations that may take effect in any order. */
  void submit(List<Operation> operations, Reply reply) {
    Arrival arrival = calls.arrive(operations, reply);
    for (Operation operation : operations) {
      accept(operation, arrival);
    }
    calls.advance(arrival);
  }

  /**
   * Accepts operations whose mutations take effect in this order.
   *
   * @param replyAt the same caller, for the mutation at one place
   */
  void submitInOrder(
      List<Operation> operations, Reply reply, Function<BatchOrder.Place, Reply> replyAt) {
    Arrival arrival = calls.arrive(operations, reply);
    BatchOrder order = new BatchOrder(calls, turns);
    for (Operation operation : operations) {
      if (WireCommands.isMutation(operation)) {
        accept(operation, arrival.with(replyAt.apply(order.add(WorkClass.of(operation)))));
      } else {
        accept(operation, arrival);
      }
    }
    calls.advance(arrival);
  }

  private void accept(Operation operation, Arrival arrival) {
    Reply reply = arrival.reply();
    try {
      if (!calls.defersBehindOthers(operation, reply) && !calls.defersInBatch(operation, arrival)) {
        take(operation, arrival);
      }
    } catch (IllegalArgumentException e) {
      calls.refuse(operation, WireErrors.invalid(String.valueOf(e.getMessage())), reply);
    }
  }

  /** Accepts an operation that has arrived before: one that has waited, or was forwarded. */
  void resume(Operation operation, Arrival arrival) {
    try {
      take(operation, arrival);
    } catch (IllegalArgumentException e) {
      calls.refuse(operation, WireErrors.invalid(String.valueOf(e.getMessage())), arrival.reply());
    }
  }

  private void take(Operation operation, Arrival arrival) {
    Reply reply = arrival.reply();
    if (calls.isStopping()) {
      calls.refuse(operation, WireErrors.stopping(), reply);
      return;
    }
    if (!reply.hasRoom(WorkClass.of(operation), true)) {
      calls.refuse(operation, WireErrors.answersWait(), reply);
      return;
    }
    if (calls.routing().leadership().isFounding()) {
      calls.awaitLeader(operation, arrival);
      return;
    }
    if (isRefusedToStay(operation, reply) || isOfOtherCluster(operation, arrival)) {
      return;
    }
    Request request = WireCommands.request(operation);
    if (request != null) {
      writes.take(operation, request, arrival);
      return;
    }
    WireQueries.Lookup lookup = WireQueries.lookup(operation);
    if (lookup != null) {
      lookups.take(operation, lookup, arrival);
      return;
    }
    if (forwarding.takes(operation, arrival)) {
      return;
    }
    Reading reading = readingOf(operation, arrival);
    if (reading != null) {
      reads.take(operation, reading, arrival);
    } else {
      calls.refuse(
          operation,
          WireErrors.invalid("operation %d is empty".formatted(operation.getId())),
          reply);
    }
  }

  /** An operation that reads neither keys nor fences; null if it is of another kind. */
  private @Nullable Reading readingOf(Operation operation, Arrival arrival) {
    return switch (operation.getRequestCase()) {
      case KEEP_ALIVE -> new KeepAlive(operation, arrival, reads, sessions);
      case RENEW_LEASES -> leases.renewal(operation, arrival);
      case LEASE_TIME_TO_LIVE, LIST_LEASES -> leases.lookup(operation, arrival);
      case AWAIT -> new AwaitedLock(operation, arrival, reads, lockWaiters);
      case OBSERVE -> new ObservedLock(operation, arrival, reads, lockWaiters);
      case LIST_PLACES -> new LockLookup(operation, arrival, reads);
      case LIST_ACCESS, WHO -> new AccessLookup(operation, arrival, reads, lookups);
      case LIST_QUOTAS -> new QuotaLookup(operation, arrival, reads);
      default -> null;
    };
  }

  /** Refuses a lease or a wait to a connection that the node may close to make room. */
  private boolean isRefusedToStay(Operation operation, Reply reply) {
    boolean lasts =
        operation.hasGrantLease()
            || operation.getAcquire().getGrantTtlMillis() != 0
            || operation.hasAwait()
            || operation.hasObserve();
    String why = lasts || operation.hasRenewLeases() ? reply.connection().askToStay() : null;
    if (why == null || !lasts) {
      return false; // A refused renewal would cost its client more than a closed connection.
    }
    calls.refuse(operation, WireErrors.overloaded(why, FULL_RETRY_MILLIS), reply);
    return true;
  }

  /** Handles an operation that names another identity than the one that this node knows. */
  private boolean isOfOtherCluster(Operation operation, Arrival arrival) {
    Lineage lineage = reads.state().lineage();
    Error refusal = IdentityCheck.refusalOf(operation, lineage);
    if (refusal == null) {
      return false;
    }
    if (lineage.identity() == Lineage.NO_IDENTITY) {
      reads.take(operation, new IdentityRecheck(operation, arrival, reads), arrival);
    } else {
      calls.refuse(operation, refusal, arrival.reply());
    }
    return true;
  }
}
