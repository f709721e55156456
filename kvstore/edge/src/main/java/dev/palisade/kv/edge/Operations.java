package dev.palisade.kv.edge;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.replica.PendingProposal;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles every operation, from a unary call or a stream: it decodes it, checks the limits, admits
 * it, proposes or reads it, and sends the answer. Thread-safe; never blocks.
 */
final class Operations {
  private static final long DEFAULT_TIMEOUT_MILLIS = 10_000;

  private final EdgeParts parts;

  private volatile boolean stopping;

  Operations(EdgeParts parts) {
    this.parts = parts;
  }

  /** Accepts operations; without a backlog, the mutations among them are proposed in this order. */
  void submit(List<Operation> operations, Reply reply) {
    long now = parts.nowNanos();
    Batch batch = new Batch(now, reply, new ArrayList<>(operations.size()));
    for (Operation operation : operations) {
      parts.countsOf(reply).arrived(operation.getRequestCase());
      try {
        take(EarlyRequests.translate(operation), batch);
      } catch (IllegalArgumentException e) {
        refuse(operation, WireErrors.invalid(String.valueOf(e.getMessage())), reply);
      }
    }
    parts.queue().advance(batch.proposals(), now);
  }

  /** Refuses all new operations from now on. */
  void stop() {
    stopping = true;
  }

  /** Operations that arrived together, and the proposals for them. */
  private record Batch(long nowNanos, Reply reply, List<PendingProposal<Outcome>> proposals) {
    long deadlineNanos(Operation operation) {
      long millis =
          operation.getTimeoutMillis() == 0
              ? DEFAULT_TIMEOUT_MILLIS
              : Integer.toUnsignedLong(operation.getTimeoutMillis());
      return nowNanos + millis * 1_000_000;
    }
  }

  private void take(Operation operation, Batch batch) {
    Reply reply = batch.reply();
    if (stopping) {
      refuse(operation, WireErrors.stopping(), reply);
      return;
    }
    if (!reply.hasRoom(true)) {
      refuse(operation, WireErrors.answersWait(), reply);
      return;
    }
    if (isOfOtherCluster(operation, batch)) {
      return;
    }
    Request request = WireCommands.request(operation);
    if (request != null) {
      takeMutation(operation, request, batch);
      return;
    }
    WireQueries.Lookup lookup = WireQueries.lookup(operation);
    if (lookup != null) {
      takeLookup(operation, lookup, batch);
      return;
    }
    Reading reading = WireReadings.of(operation, batch.deadlineNanos(operation), reply, parts);
    if (reading != null) {
      takeReading(operation, reading, batch);
    } else {
      refuse(
          operation,
          WireErrors.invalid("operation %d is empty".formatted(operation.getId())),
          reply);
    }
  }

  /** Handles an operation that names another identity than the one that this node knows. */
  private boolean isOfOtherCluster(Operation operation, Batch batch) {
    Lineage lineage = parts.lineage();
    Error refusal = IdentityCheck.refusalOf(operation, lineage);
    if (refusal == null) {
      return false;
    }
    if (lineage.identity() == Lineage.NO_IDENTITY) {
      long deadline = batch.deadlineNanos(operation);
      takeReading(operation, new IdentityRecheck(operation, deadline, batch.reply(), parts), batch);
    } else {
      refuse(operation, refusal, batch.reply());
    }
    return true;
  }

  private void takeMutation(Operation operation, Request decoded, Batch batch) {
    Policy policy = parts.policy();
    Request request =
        policy.knowsPrincipals()
            ? decoded.by(policy.callerOf(batch.reply().proof()))
            : decoded; // Every replica judges the caller again when it applies the entry.
    Limits.Breach breach = Limits.check(request);
    if (breach != null) {
      refuse(operation, WireErrors.of(breach), batch.reply());
      return;
    }
    if (policy.isEnforced() && isDenied(operation, request, batch)) {
      return;
    }
    if (!parts.leadership().isHere()) {
      refuse(operation, parts.leadership().refusal(batch.nowNanos()), batch.reply());
      return;
    }
    if (EarlyRequests.isAmbiguousPut(operation)) {
      refuse(operation, EarlyRequests.ambiguousPut(), batch.reply());
      return;
    }
    int level = parts.state().get().featureLevel();
    if (request.command().featureLevel() > level) {
      refuse(
          operation,
          WireErrors.levelTooLow(level, request.command().featureLevel()),
          batch.reply());
      return;
    }
    Error noRoom = parts.space().refusal(request.command(), operation.getSerializedSize());
    if (noRoom != null) {
      refuse(operation, noRoom, batch.reply());
      return;
    }
    ProposalPlan plan = ProposalPlan.of(request, operation.getSerializedSize());
    if (!admit(operation, plan.countedBytes(), batch.reply())) {
      return;
    }
    parts.space().admitted(request.command(), operation.getSerializedSize());
    AnnouncedEviction eviction =
        AnnouncedEviction.of(request.command(), batch.reply().proof(), batch.nowNanos());
    if (eviction != null) {
      batch.reply().connection().announced.set(eviction);
    }
    Request.Once once = request.once();
    if (once != null) {
      parts.sessions().heard(once.session(), batch.nowNanos());
    }
    Mutation mutation =
        new Mutation(operation, batch.deadlineNanos(operation), plan, batch.reply(), parts);
    mutation.admitted(operation, batch.nowNanos());
    boolean mayAnswerLong = plan.readBytes() > 0 && !plan.beginsShort();
    if (mayAnswerLong && !mutation.reserve()) {
      return;
    }
    parts.queue().submit(mutation, batch.proposals());
  }

  /** Handles a mutation that its caller may not do; returns false if the log has to decide. */
  private boolean isDenied(Operation operation, Request request, Batch batch) {
    List<Need> needs = Needs.of(request);
    Denied denied = Authorizer.judge(parts.policy(), request.caller(), needs);
    boolean hasSession = request.once() != null;
    if (denied == null) {
      return false;
    }
    if (batch.reply().proof() instanceof Proof.Nothing) {
      refuse(operation, Recheck.errorOf(denied, hasSession), batch.reply());
    } else if (!parts.leadership().isHere()) {
      refuse(operation, parts.leadership().refusalWithoutLeader(), batch.reply());
    } else if (hasSession && request.caller() instanceof Caller.Known) {
      return false; // The session may have the answer to an earlier attempt.
    } else {
      long deadline = batch.deadlineNanos(operation);
      takeReading(
          operation, new Recheck(operation, request, deadline, batch.reply(), parts), batch);
    }
    return true;
  }

  /** Refuses a read at once if it is certain that the caller gets nothing from this node. */
  private boolean isBarred(Operation operation, List<Need> needs, boolean isStale, Reply reply) {
    Policy policy = parts.policy();
    Denied denied = Authorizer.judge(policy, policy.callerOf(reply.proof()), needs);
    if (denied == null) {
      return false;
    }
    if (reply.proof() instanceof Proof.Nothing) {
      refuse(operation, WireErrors.of(denied), reply);
      return true;
    }
    if (!isStale && !parts.leadership().isHere()) {
      refuse(operation, parts.leadership().refusalWithoutLeader(), reply);
      return true;
    }
    return false; // It is judged again when the answer is read.
  }

  private void takeLookup(Operation operation, WireQueries.Lookup lookup, Batch batch) {
    Limits.Breach breach = Limits.check(lookup.guards());
    breach = breach != null ? breach : Limits.check(lookup.query());
    if (breach != null) {
      refuse(operation, WireErrors.of(breach), batch.reply());
      return;
    }
    if (parts.policy().isEnforced()
        && isBarred(operation, Needs.of(lookup.query()), lookup.stale(), batch.reply())) {
      return;
    }
    if (!admit(operation, operation.getSerializedSize(), batch.reply())) {
      return;
    }
    Lookup read =
        new Lookup(operation, lookup, batch.deadlineNanos(operation), batch.reply(), parts);
    read.admitted(operation, batch.nowNanos());
    parts.queue().submit(read, batch.proposals());
  }

  /** Only the leader can answer it, once a majority has confirmed that it leads. */
  private void takeReading(Operation operation, Reading reading, Batch batch) {
    if (parts.policy().isEnforced() && isBarred(operation, reading.needs(), false, batch.reply())) {
      return;
    }
    if (admit(operation, operation.getSerializedSize(), batch.reply())) {
      reading.admitted(operation, batch.nowNanos());
      parts.queue().submit(reading, batch.proposals());
    }
  }

  private boolean admit(Operation operation, long bytes, Reply reply) {
    Connection connection = reply.connection();
    Admission admission = parts.admission(WorkClass.of(operation));
    if (admission.admit(connection, bytes)) {
      return true;
    }
    parts.queue().refused();
    long retryMillis = parts.queue().retryMillis();
    refuse(operation, WireErrors.overloaded(admission.refusal(connection), retryMillis), reply);
    return false;
  }

  private void refuse(Operation operation, Error error, Reply reply) {
    parts.countsOf(reply).refused(operation.getRequestCase(), error.getCode());
    Result.Builder result = Result.newBuilder().setId(operation.getId()).setError(error);
    if (parts.ports().audit().wants(AuditedAction.Kind.REFUSAL)) {
      AuditedOperation.of(operation).ended(result, reply, parts);
    }
    reply.add(result.setCluster(parts.lineage().identity()).build());
  }
}
