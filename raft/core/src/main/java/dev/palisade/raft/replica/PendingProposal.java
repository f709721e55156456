package dev.palisade.raft.replica;

import dev.palisade.raft.EntryKind;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Origin;
import dev.palisade.raft.core.Effect.Refusal;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One command that waits for its result. Exactly one of the methods that end it is called, once, by
 * any of the replica's threads. They must not block.
 *
 * @param <R> the state machine's result
 */
public interface PendingProposal<R> {
  /** The command's bytes: an entry's payload. */
  ByteBuffer payload();

  /** What the payload is. */
  default EntryKind kind() {
    return EntryKind.COMMAND;
  }

  /** The mark that its entry gets; null for none. */
  default @Nullable Origin origin() {
    return null;
  }

  /** The follower at which its client waits; null for this replica. */
  default @Nullable NodeId forwardedBy() {
    return null;
  }

  /** The only term in which it may be appended, as {@link AwaitedEntry} needs it; 0 for any. */
  default long onlyInTerm() {
    return 0;
  }

  /** Monotonic nanoseconds after which the command is dropped instead of proposed. */
  long deadlineNanos();

  /** The span that the followers' work belongs to; empty unless the call is traced. */
  default String traceParent() {
    return "";
  }

  /**
   * The command is now an entry of this term, in which this replica leads; the end follows.
   *
   * @param stages gets the times of what happens next
   */
  default void proposed(long term, ProposalStages stages) {}

  /** Committed and applied, with this result. */
  void done(R result);

  /** Never proposed, or proposed and overwritten: it was not applied and never will be. */
  void refused(Refusal reason);

  /** Its deadline passed before it was proposed: it was not applied and never will be. */
  void expired();

  /** Proposed, but this replica lost leadership and cannot tell the outcome. */
  void unknown();
}
