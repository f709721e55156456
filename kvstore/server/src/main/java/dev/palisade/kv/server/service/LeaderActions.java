package dev.palisade.kv.server.service;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.forward.AdminHandler;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireMembers;
import dev.palisade.kv.server.eviction.Evictions;
import dev.palisade.proto.forward.OperatorAnswer;
import dev.palisade.proto.forward.OperatorRequest;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.ChangeMembershipResponse;
import dev.palisade.proto.kv.ChangeRefusedDetail.Reason;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.TransferLeadershipRequest;
import dev.palisade.proto.kv.TransferLeadershipResponse;
import dev.palisade.raft.Eviction;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Event.MembershipRequested;
import dev.palisade.raft.replica.Replica;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The actions of operators that only the leader takes, for its own clients and for followers. */
public record LeaderActions(Replica<?> replica, Leadership leadership, Evictions evictions)
    implements AdminHandler {
  @Override
  public void run(OperatorRequest request, Proof proof, Consumer<OperatorAnswer> then) {
    if (request.hasTransfer()) {
      transfer(request.getTransfer(), then);
    } else {
      change(request.getChange(), then);
    }
  }

  private void transfer(TransferLeadershipRequest request, Consumer<OperatorAnswer> then) {
    if (request.getTo() < 0) {
      then.accept(
          invalid(
              "invalid node id %d; expected 1 to %d, or 0 for the voter that has most of the log"
                  .formatted(Integer.toUnsignedLong(request.getTo()), Integer.MAX_VALUE)));
      return;
    }
    if (replica.status().role() != RoleName.LEADER) {
      then.accept(of(leadership.refusal(System.nanoTime())));
      return;
    }
    Optional<NodeId> to =
        request.getTo() == 0 ? replica.furthestVoter() : Optional.of(new NodeId(request.getTo()));
    if (to.isEmpty()) {
      then.accept(invalid("there is no other voter to hand over to"));
      return;
    }
    Membership membership = replica.membership();
    if (!membership.isVoter(to.get())) {
      then.accept(
          invalid("%s is not a voter; the voters are %s".formatted(to.get(), membership.voters())));
      return;
    }
    replica.transfer(
        to.get(), (done, detail) -> then.accept(done ? transferred(to.get()) : notYet(detail)));
  }

  private OperatorAnswer transferred(NodeId to) {
    return OperatorAnswer.newBuilder()
        .setTransfer(
            TransferLeadershipResponse.newBuilder()
                .setLeader(to.value())
                .setTerm(replica.status().term()))
        .build();
  }

  /** A node that was asked to take over may still do so. */
  private static OperatorAnswer notYet(String detail) {
    return of(
        WireErrors.overloaded("leadership has not moved so far: " + detail).toBuilder()
            .setOutcome(Error.Outcome.UNKNOWN)
            .build());
  }

  private void change(ChangeMembershipRequest request, Consumer<OperatorAnswer> then) {
    if (replica.status().role() != RoleName.LEADER) {
      then.accept(of(leadership.refusal(System.nanoTime())));
      return;
    }
    Eviction eviction = MembershipChange.evictionOf(request);
    MembershipRequested change;
    try {
      change = MembershipChange.of(replica.membership(), request);
    } catch (MembershipChange.InvalidRequest invalid) {
      then.accept(invalid(String.valueOf(invalid.getMessage())));
      return;
    } catch (IllegalArgumentException impossible) {
      then.accept(refused(Reason.OTHER, String.valueOf(impossible.getMessage())));
      return;
    }
    BiConsumer<Effect.Outcome, String> ended =
        (outcome, detail) ->
            then.accept(
                switch (outcome) {
                  case DONE -> changed();
                  case REFUSED -> refused(Reason.OTHER, detail);
                  case LEARNER_BEHIND -> refused(Reason.LEARNER_BEHIND, detail);
                  case NO_MAJORITY -> refused(Reason.NO_MAJORITY, detail);
                  case UNKNOWN -> of(WireErrors.changeUnknown(detail));
                });
    if (eviction == null) {
      replica.change(change, ended);
    } else {
      evictions.decide(change, eviction, ended);
    }
  }

  private static OperatorAnswer refused(Reason reason, String why) {
    return of(WireErrors.changeRefused(reason, why));
  }

  private OperatorAnswer changed() {
    Membership now = replica.membership();
    return OperatorAnswer.newBuilder()
        .setChange(
            ChangeMembershipResponse.newBuilder()
                .addAllMembers(WireMembers.of(now))
                .addAllRetired(now.retired().stream().map(NodeId::value).toList()))
        .build();
  }

  private static OperatorAnswer invalid(String why) {
    return of(WireErrors.invalid(why));
  }

  private static OperatorAnswer of(Error error) {
    return OperatorAnswer.newBuilder().setError(error).build();
  }
}
