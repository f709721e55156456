package dev.palisade.sim.world;

import dev.palisade.raft.Membership;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.Replica;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.replica.health.Succession;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the production {@link Succession} of a process. Not thread-safe. */
final class ProcessSuccession {
  private final SimNode node;
  private final SimProcess process;
  private final Succession succession;

  ProcessSuccession(SimNode node, SimProcess process) {
    this.node = node;
    this.process = process;
    succession = new Succession(node.id());
  }

  PeerState describe(Charter charter, @Nullable Applicant applicant) {
    if (applicant != null) {
      succession.applied(applicant, process.replica().membership(), node.monotonicNanos());
    }
    byte[] applied = process.machine().membership();
    return new PeerState.Running(
        node.world().clusterId(),
        charter,
        applied == null ? node.initial() : MembershipCodec.decode(ByteBuffer.wrap(applied)),
        List.copyOf(process.roster().roster().folders().keySet()),
        succession.grants());
  }

  void look(Health health) {
    Replica<?> replica = process.replica();
    Membership now = replica.membership();
    Succession.Plan plan = succession.next(replica.status(), now, health, node.monotonicNanos());
    if (plan != null) {
      World world = node.world();
      world.trace().note(node.id() + " plans for " + plan.name() + ": " + plan.sentence());
      world.oracles().applied().members().succeeds(plan.successor(), plan.name());
      world.change(
          node,
          replica,
          plan.request(),
          outcome -> succession.ended(plan, outcome == Effect.Outcome.DONE));
    }
  }
}
