package dev.palisade.raft.replica;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.detect.Sample;
import dev.palisade.raft.detect.Sample.Work;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Measures how long a replica's disk, its state machine and its followers take, from the status
 * after each turn. It follows one entry at a time through each stage, so its cost does not depend
 * on the load. Thread-safe.
 */
public final class WorkTimes {
  /** One entry on its way through one stage. */
  private static final class Stage {
    private boolean isBusy;
    private long target;
    private long reached;
    private long sinceNanos;
    private long progressNanos;
    private long count;
    private long entries;
    private long entriesOfPiece;
    private long totalNanos;

    /** The stage has done everything up to one index, and is to do everything up to another. */
    void turnEnded(long done, long wanted, long nowNanos) {
      if (isBusy && done >= Math.min(target, wanted)) {
        isBusy = false;
        count++;
        entries += entriesOfPiece;
        totalNanos += nowNanos - sinceNanos;
      } else if (isBusy && done > reached) {
        progressNanos = nowNanos;
      }
      reached = done;
      if (!isBusy && wanted > done) {
        isBusy = true;
        target = wanted;
        entriesOfPiece = wanted - done;
        sinceNanos = nowNanos;
        progressNanos = nowNanos;
      }
    }

    void stop() {
      isBusy = false;
    }

    long pendingNanos(long nowNanos) {
      return isBusy ? Math.max(0, nowNanos - progressNanos) : 0;
    }

    /** A follower that acknowledges all the time may still fall further and further behind. */
    Sample.Peer peer(long nowNanos, LinkErrors errors) {
      long ageNanos = isBusy ? Math.max(0, nowNanos - sinceNanos) : 0;
      return new Sample.Peer(
          new Work(count, entries, totalNanos, ageNanos), pendingNanos(nowNanos), errors);
    }

    Work work(long nowNanos) {
      return new Work(count, entries, totalNanos, pendingNanos(nowNanos));
    }
  }

  private final Stage disk = new Stage();
  private final Stage apply = new Stage();
  private final Stage commit = new Stage();
  private final TreeMap<NodeId, Stage> followers = new TreeMap<>();
  private boolean leads;
  private long queued;

  synchronized void turnEnded(Status now, long nowNanos) {
    leads = now.role() == RoleName.LEADER;
    queued = leads ? now.lastIndex() - now.appliedIndex() : 0;
    disk.turnEnded(now.durableIndex(), now.lastIndex(), nowNanos);
    apply.turnEnded(now.appliedIndex(), Math.min(now.commitIndex(), now.durableIndex()), nowNanos);
    if (leads) {
      commit.turnEnded(now.commitIndex(), now.lastIndex(), nowNanos);
    } else {
      commit.stop();
      followers.clear();
    }
    for (Status.Peer peer : now.peers()) {
      Stage follower = followers.computeIfAbsent(peer.node(), _ -> new Stage());
      if (peer.progress().equals("snapshotting")) {
        follower.stop(); // It may take long, and shows no index meanwhile.
      } else {
        follower.turnEnded(peer.matchIndex(), now.lastIndex(), nowNanos);
      }
    }
  }

  /** The applier works on an entry that is large, and has made progress: it is not slow. */
  public synchronized void appliedPiece(long nowNanos) {
    apply.sinceNanos = nowNanos;
    apply.progressNanos = nowNanos;
  }

  /**
   * @param errors of the connections to each member; called without this object's lock
   */
  public Sample sample(long nowNanos, List<NodeId> members, Function<NodeId, LinkErrors> errors) {
    TreeMap<NodeId, LinkErrors> failed = new TreeMap<>();
    members.forEach(member -> failed.put(member, errors.apply(member)));
    return sample(nowNanos, failed);
  }

  private synchronized Sample sample(long nowNanos, TreeMap<NodeId, LinkErrors> errors) {
    TreeMap<NodeId, Sample.Peer> peers = new TreeMap<>();
    errors.forEach(
        (node, failed) ->
            peers.put(node, followers.getOrDefault(node, new Stage()).peer(nowNanos, failed)));
    return new Sample(
        leads, disk.work(nowNanos), apply.work(nowNanos), commit.work(nowNanos), queued, peers);
  }
}
