package dev.palisade.kv.edge.node;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import java.nio.ByteBuffer;

/**
 * A command that the leader proposes by itself. Nobody waits for its outcome: the next round checks
 * the state again, however this one ended.
 */
public final class InternalCommand implements PendingProposal<Outcome> {
  private final ByteBuffer payload;
  private final long deadlineNanos;
  private final Runnable ended;

  /**
   * Creates it for this command.
   *
   * @param ended runs once, when the outcome is known or certain to stay unknown
   */
  public InternalCommand(Command command, long deadlineNanos, Runnable ended) {
    this(command, Caller.NODE, deadlineNanos, ended);
  }

  /** The same as a part of what this caller asked for: it has no effect if the caller may not. */
  public InternalCommand(Command command, Caller caller, long deadlineNanos, Runnable ended) {
    this.payload = RequestCodec.encode(new Request(null, command).by(caller));
    this.deadlineNanos = deadlineNanos;
    this.ended = ended;
  }

  @Override
  public ByteBuffer payload() {
    return payload.duplicate();
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  @Override
  public void done(Outcome outcome) {
    ended.run();
  }

  @Override
  public void refused(Refusal reason) {
    ended.run();
  }

  @Override
  public void expired() {
    ended.run();
  }

  @Override
  public void unknown() {
    ended.run();
  }
}
