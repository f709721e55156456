package dev.palisade.kv.edge;

import dev.palisade.kv.edge.admission.WorkClass;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.IdentityCheck;
import dev.palisade.kv.edge.call.IdentityRecheck;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.forward.Forwarding;
import dev.palisade.kv.edge.read.Lookups;
import dev.palisade.kv.edge.wire.EarlyRequests;
import dev.palisade.kv.edge.wire.WireCommands;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireQueries;
import dev.palisade.kv.edge.write.Writes;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import java.util.List;
import java.util.function.Supplier;

/**
 * Where every operation begins, from a unary call or a stream: it is decoded, and goes on as a
 * write, a lookup or another reading. Thread-safe; never blocks.
 */
final class Operations {
  private final Calls calls;
  private final Writes writes;
  private final Lookups lookups;
  private final Reads reads;
  private final Readings readings;
  private final Forwarding forwarding;
  private final Supplier<KvStateMachine> state;

  Operations(
      Calls calls,
      Writes writes,
      Lookups lookups,
      Reads reads,
      Readings readings,
      Forwarding forwarding,
      Supplier<KvStateMachine> state) {
    this.calls = calls;
    this.writes = writes;
    this.lookups = lookups;
    this.reads = reads;
    this.readings = readings;
    this.forwarding = forwarding;
    this.state = state;
  }

  /** Accepts operations; without a backlog, the mutations among them are proposed in this order. */
  void submit(List<Operation> operations, Reply reply) {
    Arrival arrival = calls.arrive(operations, reply);
    for (Operation operation : operations) {
      calls.count(operation, reply);
      try {
        Operation translated = EarlyRequests.translate(operation);
        if (translated.hasOnce() && !operation.hasOnce()) {
          reply.sentEarlyField();
        }
        if (!calls.defersBehindOthers(translated, reply)) {
          take(translated, arrival);
        }
      } catch (IllegalArgumentException e) {
        calls.refuse(operation, WireErrors.invalid(String.valueOf(e.getMessage())), reply);
      }
    }
    calls.advance(arrival);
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
    if (isOfOtherCluster(operation, arrival)) {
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
    Reading reading = readings.of(operation, arrival);
    if (reading != null) {
      reads.take(operation, reading, arrival);
    } else {
      calls.refuse(
          operation,
          WireErrors.invalid("operation %d is empty".formatted(operation.getId())),
          reply);
    }
  }

  /** Handles an operation that names another identity than the one that this node knows. */
  private boolean isOfOtherCluster(Operation operation, Arrival arrival) {
    Lineage lineage = state.get().lineage();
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
