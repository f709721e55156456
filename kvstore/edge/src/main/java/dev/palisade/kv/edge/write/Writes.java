package dev.palisade.kv.edge.write;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.BatchOrder;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.InFlight;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.forward.Forwarder;
import dev.palisade.kv.edge.lock.GrantReads;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.session.SessionExpiry;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.auth.Authorizer;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome.Denied;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a mutation goes to the log: it must be within the limits, allowed, at the leader,
 * of a feature level that the cluster has, and find room. A follower forwards it, and the leader
 * decides again. Thread-safe; never blocks.
 */
public final class Writes {
  private final Calls calls;
  private final Reads reads;
  private final Mutations mutations;
  private final Supplier<KvStateMachine> state;
  private final Leadership leadership;
  private final Space space;
  private final SessionExpiry sessions;
  private final Forwarder forwarder;

  /**
   * One deletion of a range at a time skips the short proposal, which would double its time on slow
   * disks. The others begin short, so that a flood of them cannot fill the log with long work.
   */
  private volatile @Nullable InFlight deletionAtOnce;

  public Writes(
      Calls calls,
      Reads reads,
      Mutations mutations,
      Supplier<KvStateMachine> state,
      Space space,
      SessionExpiry sessions,
      Forwarder forwarder) {
    this.calls = calls;
    this.reads = reads;
    this.mutations = mutations;
    this.state = state;
    leadership = calls.routing().leadership();
    this.space = space;
    this.sessions = sessions;
    this.forwarder = forwarder;
  }

  /** Admits or refuses an operation that changes the state. */
  public void take(Operation operation, Request decoded, Arrival arrival) {
    GrantReads.check(operation.getAcquire());
    Policy policy = state.get().policy();
    Request request =
        policy.knowsPrincipals()
            ? decoded.by(WriteCaller.of(operation, arrival.reply().proof(), policy))
            : decoded; // Every replica judges the caller again when it applies the entry.
    Error breach =
        calls.sizes().refusalOf(sizes -> Limits.check(request, sizes), arrival.reply(), false);
    if (breach != null) {
      calls.refuse(operation, breach, arrival.reply());
      return;
    }
    if (policy.isEnforced() && isDenied(operation, request, arrival)) {
      return;
    }
    if (leadership.isHere()) {
      lead(
          operation,
          state.get().rules().protectsHeldLocks() ? request : forOlderMembers(request),
          arrival);
    } else if (calls.routing().mayForward(arrival.reply())) {
      forward(operation, request, arrival);
    } else {
      calls.refuse(operation, leadership.refusal(arrival.nowNanos()), arrival.reply());
    }
  }

  /**
   * Until the last member is upgraded, every grant takes a lock, and only a single revoke ends a
   * lease. The answers to the other forms say that they have ended none, so the client sends those.
   */
  private static Request forOlderMembers(Request request) {
    Command older =
        switch (request.command()) {
          case Command.Grant(var fence, var holder, var onlyIfFree, var parent, _) ->
              new Command.Grant(fence, holder, onlyIfFree, parent);
          case Command.Txn(var root, var guards, var dialect, _) ->
              new Command.Txn(root, guards, dialect);
          case Command.RevokeLeases _ -> new Command.RevokeLease(0, List.of());
          case Command other -> other;
        };
    return new Request(request.once(), older, request.answer(), request.caller());
  }

  private void forward(Operation operation, Request request, Arrival arrival) {
    ProposalPlan plan = plan(operation, request, arrival);
    if (!calls.admit(operation, plan.countedBytes(), arrival.reply())) {
      return;
    }
    ForwardedMutation mutation =
        inFlight(
            plan,
            arrival,
            chosen ->
                new ForwardedMutation(operation, chosen, arrival, calls, forwarder, mutations));
    mutation.admitted(operation, arrival.nowNanos());
    if (!mayAnswerLong(plan) || mutation.reserve()) {
      calls.submit(mutation, arrival);
    }
  }

  private void lead(Operation operation, Request request, Arrival arrival) {
    if (!state.get().rules().admits(request.command().featureLevel())) {
      calls.refuse(operation, WireErrors.needsUpgrade(), arrival.reply());
      return;
    }
    Error noRoom = space.refusal(request.command(), operation.getSerializedSize());
    if (noRoom != null) {
      calls.refuse(operation, noRoom, arrival.reply());
      return;
    }
    ProposalPlan plan = plan(operation, request, arrival);
    if (!calls.admit(operation, plan.countedBytes(), arrival.reply())) {
      return;
    }
    space.admitted(request.command(), operation.getSerializedSize());
    Mutation mutation =
        inFlight(
            plan, arrival, chosen -> new Mutation(operation, chosen, arrival, calls, mutations));
    mutation.admitted(operation, arrival.nowNanos());
    Request.Once once = request.once();
    if (once != null) {
      sessions.heard(once.session(), mutation, request.caller(), state.get().policy());
    }
    if (mayAnswerLong(plan) && arrival.reply().ofFollower() == null && !mutation.reserve()) {
      return;
    }
    calls.submit(mutation, arrival);
  }

  private ProposalPlan plan(Operation operation, Request request, Arrival arrival) {
    ProposalPlan plan = ProposalPlan.of(withRoom(request, arrival), operation.getSerializedSize());
    BatchOrder.Place place = arrival.reply().place();
    if (place != null && plan.mayNeedSeveralEntries()) {
      place.closeGroup();
    }
    return plan;
  }

  /** A follower has chosen for the calls that it forwards. */
  private <T extends InFlight> T inFlight(
      ProposalPlan plan, Arrival arrival, Function<ProposalPlan, T> create) {
    if (!plan.onlyDeletesRange()
        || arrival.reply().ofFollower() != null
        || (deletionAtOnce instanceof InFlight earlier && !earlier.hasEnded())) {
      return create.apply(plan);
    }
    T deletion = create.apply(plan.atOnce());
    deletionAtOnce = deletion;
    return deletion;
  }

  private Request withRoom(Request request, Arrival arrival) {
    if (!(request.command() instanceof Command.Write write)) {
      return request;
    }
    Step.Choice root = write.root();
    boolean deletesMany = mostDeleted(root) > Limits.DELETED_KEY_BYTES / Limits.KEY_BYTES;
    if (!deletesMany && ProposalPlan.readBytes(root) == 0) {
      return request;
    }

    return request.with(
        new Request.Room(deletesMany ? space.deletionBytes() : 0, arrival.reply().inlineBytes()));
  }

  private static long mostDeleted(Step step) {
    return switch (step) {
      case Step.Delete delete -> Keys.isSingleKey(delete.range()) ? 1 : Integer.MAX_VALUE;
      case Step.Choice choice ->
          Math.max(mostDeleted(choice.success()), mostDeleted(choice.failure()));
      case Step.Put _, Step.Get _, Step.Range _, Step.OfFence _ -> 0;
    };
  }

  private static long mostDeleted(List<Step> steps) {
    long keys = 0;
    for (Step step : steps) {
      keys += mostDeleted(step);
    }
    return keys;
  }

  private static boolean mayAnswerLong(ProposalPlan plan) {
    return plan.readBytes() > 0 && !plan.beginsShort();
  }

  /**
   * Handles a mutation that its caller may not do; returns false if the leader or the log has to
   * decide.
   */
  private boolean isDenied(Operation operation, Request request, Arrival arrival) {
    List<Need> needs = Needs.of(request);
    Denied denied = Authorizer.judge(state.get().policy(), request.caller(), needs);
    boolean hasSession = request.once() != null;
    if (denied == null) {
      return false;
    }
    if (arrival.reply().proof() instanceof Proof.Nothing) {
      calls.refuse(operation, Recheck.errorOf(denied, hasSession), arrival.reply());
    } else if (!leadership.isHere()) {
      if (calls.routing().mayForward(arrival.reply())) {
        return false;
      }
      calls.refuse(operation, leadership.refusalWithoutLeader(), arrival.reply());
    } else if (hasSession && request.caller() instanceof Caller.Known) {
      return false; // The session may have the answer to an earlier attempt.
    } else {
      reads.take(operation, new Recheck(operation, request, arrival, reads), arrival);
    }
    return true;
  }
}
