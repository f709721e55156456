package dev.palisade.kv.edge.admission;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import java.util.List;

/** What the {@link AdmissionQueue} knows of an operation that waits for its turn. */
public interface QueuedOperation {
  /** The connection of its caller. */
  Connection connection();

  /** Its principal, or else its network. If this is empty, its connection is a party by itself. */
  default String party() {
    return "";
  }

  WorkClass workClass();

  /** What it costs the replica, compared to the smallest operation. */
  long cost();

  /** When it arrived, in monotonic nanoseconds. */
  long arrivedNanos();

  /** The time after which nobody waits for it, in monotonic nanoseconds. */
  long deadlineNanos();

  /** Whether it was answered, or is being answered. */
  boolean hasEnded();

  /**
   * The replica gets it now. Its deadline counts from its arrival.
   *
   * @param proposals collects what the caller must propose
   */
  void begin(List<PendingProposal<Outcome>> proposals);

  /** Whether its caller would still rather wait than be refused. */
  boolean waitsForRoom(long nowNanos);

  /** It gives back its room, and is admitted anew. */
  void beginAgain(long nowNanos, List<PendingProposal<Outcome>> proposals);

  /** The queue or the replica refused it. */
  void refused(Refusal reason);

  /** Its deadline passed before it was in the log, or before the read began. */
  void expired();
}
