package dev.palisade.raft.core;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryIds;
import dev.palisade.raft.Snapshot;

/**
 * The messages between replicas. Every message carries its sender's term, except that a {@link
 * PreVote} carries the term it asks about.
 */
public sealed interface Message {
  long term();

  /** Only the leader of its term sends these. */
  sealed interface FromLeader extends Message {}

  /** Answers. Late ones for an earlier role are harmless. */
  sealed interface Answer extends Message {}

  /** Would you vote for me in {@code term}? Changes nothing at the receiver (Ongaro 2014, §9.6). */
  record PreVote(long term, EntryId lastEntry) implements Message {}

  /**
   * Answer to a {@link PreVote}.
   *
   * @param term the term asked about when granted, the receiver's own when refused
   */
  record PreVoteReply(long term, boolean granted) implements Answer {}

  /**
   * Vote for me in {@code term}.
   *
   * @param transfer the leader asked for this election, so hearing from a live leader is no reason
   *     to refuse (Ongaro 2014, §4.2.3)
   */
  record Vote(long term, EntryId lastEntry, boolean transfer) implements Message {}

  /** Answer to a {@link Vote}; sent only once the vote is durable. */
  record VoteReply(long term, boolean granted) implements Answer {}

  /**
   * A yes from a replica with an {@link OutdatedLog}; it counts only if all voters agree.
   *
   * @param term the candidate's own, also for a pre-vote
   */
  record ConditionalVote(long term, boolean isPreVote) implements Answer {}

  /**
   * Entries that follow {@code base}. The message names them; the link adds their stored bytes.
   *
   * @param entries may be empty, to probe
   * @param commitIndex the leader's
   */
  record Append(long term, EntryId base, EntryIds entries, long commitIndex)
      implements FromLeader {}

  /**
   * The receiver's log matches the leader's up to {@code durableIndex}, all of it durable.
   *
   * @param isPatient no client waits there for every entry, so entries may come in batches
   */
  record AppendReply(long term, long durableIndex, boolean isPatient) implements Answer {
    public AppendReply(long term, long durableIndex) {
      this(term, durableIndex, false);
    }
  }

  /**
   * The receiver's log does not contain {@code base}.
   *
   * @param base what was refused
   * @param hint the receiver's last entry at or before {@code base} that can match; the leader need
   *     not try later ones
   */
  record AppendRefused(long term, EntryId base, EntryId hint) implements Answer {}

  /**
   * I lead {@code term}. It has a channel of its own, so bulk data cannot delay it.
   *
   * @param commitIndex limited to the entries known to match at the receiver
   * @param round of ReadIndex, rising within a leader's term, never reused
   * @param acknowledged the last entry that the receiver has acknowledged to this leader; with term
   *     0 if the leader's log starts after it
   * @param committed the leader's last committed entry
   */
  record Heartbeat(long term, long commitIndex, long round, EntryId acknowledged, EntryId committed)
      implements FromLeader {}

  /** Answer to a {@link Heartbeat} with its round. */
  record HeartbeatReply(long term, long round) implements Answer {}

  /**
   * Linearizable reads wait at this follower: up to which index must it apply the log first (Ongaro
   * 2014, §6.4)?
   *
   * @param id stands for the reads that arrived before the request was first sent
   * @param asOfHlc the latest timestamp as of which they read, 0 for none; for the leader's driver
   */
  record ReadIndexRequest(long term, long id, long asOfHlc) implements Message {}

  /** Answer to a {@link ReadIndexRequest}: the commit index of a leader that a quorum confirmed. */
  record ReadIndexReply(long term, long id, long readIndex) implements FromLeader {}

  /**
   * My log no longer contains the entries that you need next: fetch this snapshot. The leader
   * repeats this with its heartbeats until the receiver confirms the snapshot with an {@link
   * AppendReply}.
   */
  record InstallSnapshot(long term, Snapshot snapshot) implements FromLeader {}

  /**
   * The receiver's disk was damaged: it may have lost every acknowledged entry after {@code last}.
   * It repeats this as long as the leader's messages show that the leader does not know.
   */
  record Lost(long term, EntryId last) implements Answer {}

  /**
   * Answer to a {@link Heartbeat}: the receiver has an {@link OutdatedLog}, and waits for {@link
   * Confirmed}. It confirms no leader itself.
   *
   * @param last the entry up to which its log is right
   * @param nonce random
   */
  record Outdated(long term, EntryId last, long nonce, long round) implements Answer {}

  /** Other voters have confirmed my term since your {@link Outdated}; my log ends at this index. */
  record Confirmed(long term, long nonce, long lastIndex) implements FromLeader {}

  /**
   * Answer to a {@link PreVote} of a replica that is no longer a member.
   *
   * @param configuration the entry of the committed configuration that does not include the
   *     receiver
   */
  record Removed(long term, EntryId configuration) implements Answer {}

  /** Campaign at once: the leader transfers leadership to the receiver (Ongaro 2014, §3.10). */
  record TimeoutNow(long term) implements FromLeader {}
}
