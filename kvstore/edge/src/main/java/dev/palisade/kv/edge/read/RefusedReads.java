package dev.palisade.kv.edge.read;

import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.proto.kv.Error;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tokens that reads and watches presented, and that this leader refused. Reads are not in the log,
 * so the leader writes these tokens there once a second, for the history of their fences.
 * Thread-safe.
 */
public final class RefusedReads {
  private final Leadership leadership;
  private final Set<Guard> tokens = new LinkedHashSet<>();

  public RefusedReads(Leadership leadership) {
    this.leadership = leadership;
  }

  /** The error for a read or a watch with this token; a leader records the refusal. */
  public Error refused(Outcome.Fenced refusal) {
    if (leadership.isHere()) {
      add(new Guard(refusal.state().fence(), refusal.presentedToken()));
    }
    return WireErrors.of(refusal);
  }

  /**
   * Ignores tokens beyond the limit of one command: a client that still uses them will be refused
   * again.
   */
  private synchronized void add(Guard token) {
    if (tokens.size() < Limits.NOTED_REFUSALS) {
      tokens.add(token);
    }
  }

  public synchronized boolean isEmpty() {
    return tokens.isEmpty();
  }

  /** Returns all of them, and forgets them. */
  public synchronized List<Guard> take() {
    List<Guard> taken = List.copyOf(tokens);
    tokens.clear();
    return taken;
  }
}
