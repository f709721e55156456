package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Notices a leader whose committed entries contradict those of this replica. That happens if the
 * others have gone on from older copies of their logs, while this replica was away. Its log is then
 * the only one with some acknowledged writes, so it raises {@link LogFlag#DIVERGED}.
 *
 * <ul>
 *   <li>V1: while it has the flag, the replica takes no entry and no snapshot.
 *   <li>V2: it lowers the flag once a leader shows that it has these committed entries, because the
 *       contradiction may have come from a faulty peer.
 *   <li>V3: neither history takes the other over. The replica does not campaign while it hears a
 *       leader that shows no such thing, and does not vote for the one that contradicted it.
 * </ul>
 */
final class Divergence {
  /** After this many election timeouts without a leader, the replica may campaign again. */
  private static final int QUIET_TIMEOUTS = 30;

  private static final long NOT_YET = Long.MIN_VALUE;

  private final ReplicaState state;
  private @Nullable NodeId contradictor;
  private long heardNanos = NOT_YET;

  /** Up to here, equal ids prove nothing, since a term was used twice; 0 if ids do. */
  private long reusedIdsIndex;

  Divergence(ReplicaState state) {
    this.state = state;
  }

  /** Why the message is refused, whatever its term; null if it is accepted. */
  @Nullable String defectOf(NodeId from, Message.FromLeader order, Role role) {
    EntryId theirs = contradictingIn(order);
    if (theirs != null) {
      found(from, role);
      return "the sender has committed entry %s, which contradicts the committed entries here, up to %s"
          .formatted(theirs, state.log().idAt(state.knownCommitIndex()));
    }
    if (!state.has(LogFlag.DIVERGED)) {
      return null;
    }
    if (order.term() >= state.term() && provesAgreement(order)) { // Keeps V2.
      contradictor = null;
      reusedIdsIndex = 0;
      state.lower(LogFlag.DIVERGED);
      return null;
    }
    heardNanos = state.nowNanos();
    return mayChangeLog(order) // Keeps V1.
        ? "the sender does not show that it has the committed entries of this node"
        : null;
  }

  /** The sender has other content for this entry, or for the one before it. */
  void foundOtherContent(NodeId from, EntryId entry, Role role) {
    if (found(from, role)) {
      reusedIdsIndex = entry.index();
    }
  }

  /** Keeps V3. */
  @Nullable String defectOfCandidate(NodeId candidate) {
    return state.has(LogFlag.DIVERGED) && candidate.equals(contradictor)
        ? "the sender's committed entries contradict those of this node"
        : null;
  }

  /** Keeps V3. A start counts as a message of a leader. */
  boolean forbidsCampaign() {
    if (!state.has(LogFlag.DIVERGED)) {
      return false;
    }
    heardNanos = heardNanos == NOT_YET ? state.nowNanos() : heardNanos;
    long quietNanos = QUIET_TIMEOUTS * state.config().timeouts().electionNanos();
    return state.nowNanos() - heardNanos < quietNanos;
  }

  /** A replica that hears another leader is on that leader's side. */
  private boolean found(NodeId from, Role role) {
    if (role.hearsLeader() && !from.equals(role.leader())) {
      return false;
    }
    contradictor = from;
    heardNanos = state.nowNanos();
    state.raise(LogFlag.DIVERGED);
    return true;
  }

  /** An entry that the sender has committed, and that no log can have beside those here. */
  private @Nullable EntryId contradictingIn(Message.FromLeader order) {
    return switch (order) {
      case Message.Heartbeat heartbeat -> ifContradicting(heartbeat.committed());
      case Message.InstallSnapshot(_, var snapshot) -> ifContradicting(snapshot.lastIncluded());
      case Message.Append append -> {
        long first = append.base().index();
        long last = Math.min(append.commitIndex(), first + append.entries().count());
        yield last < first
            ? null
            : ifContradicting(idIn(append, Math.clamp(state.knownCommitIndex(), first, last)));
      }
      case Message.ReadIndexReply _, Message.TimeoutNow _, Message.Confirmed _ -> null;
    };
  }

  /** Where the indexes differ, only the order of terms can tell. */
  private @Nullable EntryId ifContradicting(EntryId theirs) {
    long index = Math.clamp(theirs.index(), state.log().baseIndex(), state.knownCommitIndex());
    int byTerm = Long.compare(theirs.term(), state.log().termAt(index));
    return byTerm != 0 && byTerm != Long.compare(theirs.index(), index) ? theirs : null;
  }

  private boolean provesAgreement(Message.FromLeader order) {
    long needed =
        Math.max(state.knownCommitIndex(), Math.min(reusedIdsIndex, state.log().lastIndex()));
    EntryId shown =
        switch (order) {
          case Message.Append append when reusedIdsIndex == 0 || !append.entries().isEmpty() -> {
            long first = append.base().index();
            yield idIn(append, Math.clamp(needed, first, first + append.entries().count()));
          }
          case Message.Heartbeat heartbeat when reusedIdsIndex == 0 -> heartbeat.acknowledged();
          default -> null;
        };
    return shown != null && shown.index() >= needed && state.log().holds(shown);
  }

  /** A follower only refuses a base that it lacks, which leads the leader to the proof. */
  private boolean mayChangeLog(Message.FromLeader order) {
    return order instanceof Message.InstallSnapshot
        || (order instanceof Message.Append append
            && (append.base().index() < state.log().baseIndex()
                || state.log().holds(append.base())));
  }

  private static EntryId idIn(Message.Append append, long index) {
    EntryIds entries = append.entries();
    return index == append.base().index() ? append.base() : entries.idAt(index);
  }
}
