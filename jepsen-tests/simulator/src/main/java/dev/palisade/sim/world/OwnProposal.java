package dev.palisade.sim.world;

import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import dev.palisade.raft.replica.Replica;
import java.nio.ByteBuffer;
import java.util.List;

/** A command that a leader proposes on its own; no client waits for its outcome. */
public record OwnProposal(Command command, long deadlineNanos) implements PendingProposal<Outcome> {
  private static final long TIMEOUT_NANOS = 1_000_000_000;

  /** Proposes it at this node, if its process runs. */
  public static void at(SimNode node, Command command) {
    Replica<Outcome> running = node.replica();
    if (running != null) {
      running.propose(List.of(new OwnProposal(command, node.monotonicNanos() + TIMEOUT_NANOS)));
    }
  }

  @Override
  public ByteBuffer payload() {
    return RequestCodec.encode(new Request(null, command));
  }

  @Override
  public void done(Outcome outcome) {}

  @Override
  public void refused(Refusal reason) {}

  @Override
  public void expired() {}

  @Override
  public void unknown() {}
}
