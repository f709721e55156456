package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link Newcomer} gets its ids. Its settings choose the mode, once: the node joins or
 * founds, and its cluster replaces lost members or does not.
 */
sealed interface Mode permits PlainJoiner, PlainFounder, ReplacingJoiner, ReplacingFounder {
  /** What this node answers to its peers. */
  PeerState state();

  /** Whether this node brings a state into its cluster. */
  default boolean hasData() {
    return state() instanceof Founding vote && vote.charter().hasData();
  }

  /** Null while this node asks for no id. */
  default @Nullable Applicant applicant() {
    return null;
  }

  /** See {@link Newcomer#foundingLevel}. */
  default int foundingLevel() {
    return 0;
  }

  /** Whether this node must enter that peer's cluster or stop. */
  boolean concerns(Running peer);

  /** Whether this node must also hear the other members of that peer's cluster. */
  default boolean asksMembersOf(Running peer) {
    return concerns(peer);
  }

  /**
   * @param running the peers whose cluster {@link #concerns} this node
   */
  Decision decide(List<Running> running, long nowNanos);

  /** Why this node waits, for the log. */
  List<String> obstacles(List<Running> running);
}
