package dev.palisade.raft.replica;

import dev.palisade.raft.Invariant;
import dev.palisade.raft.core.Effect.Refusal;
import java.util.List;
import java.util.TreeMap;

/**
 * The reads that wait until a majority has confirmed the leader, in rounds: the core knows each
 * round by its number. Only the replica's turn touches them.
 */
final class PendingReads {
  private final TreeMap<Long, List<PendingRead>> rounds = new TreeMap<>();
  private long lastRound;
  private long latestAsOf;

  /** Adds reads, and returns the number of the round for which they wait. */
  long add(List<PendingRead> reads) {
    lastRound++;
    rounds.put(lastRound, reads);
    wanted(latestAsOf(reads));
    return lastRound;
  }

  /** A read here or at a follower waits for an entry with this timestamp or a later one. */
  void wanted(long asOfHlc) {
    latestAsOf = Math.max(latestAsOf, asOfHlc);
  }

  /** The latest timestamp that one of these reads asks for; 0 for none. */
  static long latestAsOf(List<PendingRead> reads) {
    long latest = 0;
    for (PendingRead read : reads) {
      latest = Math.max(latest, read.asOfHlc());
    }
    return latest;
  }

  /** Removes the reads of a round that has ended. */
  List<PendingRead> take(long round) {
    Invariant.check(
        round <= lastRound, "only a round that began can end: %d of %d", round, lastRound);
    List<PendingRead> reads = rounds.remove(round);
    return reads == null ? List.of() : reads;
  }

  /** The latest timestamp that a read of this leader asked for; 0 for none. */
  long latestAsOf() {
    return latestAsOf;
  }

  /** Forgets the timestamps that reads asked for: the next leader handles them. */
  void leadershipLost() {
    latestAsOf = 0;
  }

  /** Refuses all; the replica has stopped. */
  void stopped() {
    rounds.values().forEach(reads -> reads.forEach(read -> read.refused(Refusal.NOT_LEADER)));
    rounds.clear();
  }
}
