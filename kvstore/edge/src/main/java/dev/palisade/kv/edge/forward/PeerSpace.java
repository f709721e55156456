package dev.palisade.kv.edge.forward;

import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.edge.admission.Space.Level;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.kv.OverloadedDetail;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.replica.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the disks of a majority decide what the cluster accepts. A follower stores whatever its
 * leader has admitted, so it tells the leader when it lacks room. One full disk of three then stops
 * no write, and the leader never fills the disks that its quorum needs. A silent follower counts as
 * having room. Thread-safe.
 */
public final class PeerSpace {
  /** A notice holds for so many looks. A leader waits as long for notices before it gives way. */
  private static final int NOTICE_LOOKS = 10;

  /** A transfer that fails pauses all writes. */
  private static final int HAND_OVER_EVERY_LOOKS = 120;

  /** A follower that lacks entries and has stored none for so long is no part of a majority. */
  private static final int STALLED_LOOKS = 30;

  private record Notice(Level level, long atLook) {}

  private record Progress(long matchIndex, long atLook) {}

  private final Replica<?> replica;
  private final Space space;
  private final Peers peers;
  private final TreeMap<NodeId, Notice> notices = new TreeMap<>();
  private final TreeSet<NodeId> asked = new TreeSet<>();
  private long looks;
  private long handOverAtLook = NOTICE_LOOKS;
  private TreeMap<NodeId, Progress> progress = new TreeMap<>();
  private Level told = Level.ENOUGH;

  public PeerSpace(Replica<?> replica, Space space, Peers peers) {
    this.replica = replica;
    this.space = space;
    this.peers = peers;
  }

  /** Call it after each measurement. Returns the node to which it hands leadership over, if any. */
  public synchronized @Nullable NodeId look() {
    looks++;
    notices.values().removeIf(notice -> looks - notice.atLook() > NOTICE_LOOKS);
    Status status = replica.status();
    Level own = space.diskLevel();
    if (status.leader() instanceof NodeId leader && !leader.equals(replica.self())) {
      tell(leader, own);
    }
    List<NodeId> storing = storingVoters(status);
    Level ofMajority = ofMajority(own, storing);
    space.observeMajority(ofMajority.isWorseThan(own) ? ofMajority : Level.ENOUGH);
    space.observePeers(notices.values().stream().anyMatch(each -> each.level() != Level.ENOUGH));

    // Another leader may reach the voters that this one does not.
    if (storing.isEmpty()
        || !isBetter(levelOf(storing.getFirst()), own)
        || !isBetter(ofMajority(own, progress.keySet()), own)) {
      handOverAtLook = Math.max(handOverAtLook, looks + NOTICE_LOOKS);
    }
    if (looks < handOverAtLook) {
      return null;
    }
    return handOver(storing.stream().filter(each -> isBetter(levelOf(each), own)).toList());
  }

  /** A voter may be dead, or too slow to win. So it asks each in turn, before it rests. */
  private NodeId handOver(List<NodeId> better) {
    NodeId next =
        better.stream().filter(each -> !asked.contains(each)).findFirst().orElse(better.getFirst());
    asked.add(next);
    handOverAtLook = looks + NOTICE_LOOKS;
    if (asked.containsAll(better)) {
      asked.clear();
      handOverAtLook = looks + HAND_OVER_EVERY_LOOKS;
    }
    replica.transfer(next, (_, _) -> {});
    return next;
  }

  /**
   * The other voters that store this leader's entries, however slowly; the best successor first.
   */
  private List<NodeId> storingVoters(Status status) {
    TreeMap<NodeId, Progress> before = progress;
    progress = new TreeMap<>();
    List<Status.Peer> storing = new ArrayList<>();
    for (Status.Peer peer : status.peers()) {
      if (!replica.membership().voters().contains(peer.node())) {
        continue;
      }
      Progress last = before.get(peer.node());
      if (last == null
          || peer.matchIndex() != last.matchIndex()
          || peer.matchIndex() >= status.commitIndex()) {
        last = new Progress(peer.matchIndex(), looks);
      }
      progress.put(peer.node(), last);
      if (looks - last.atLook() < STALLED_LOOKS) {
        storing.add(peer);
      }
    }
    return storing.stream()
        .sorted(Comparator.comparingLong(Status.Peer::matchIndex).reversed())
        .map(Status.Peer::node)
        .sorted(Comparator.comparing(this::levelOf))
        .toList();
  }

  private Level ofMajority(Level own, Collection<NodeId> others) {
    return Stream.concat(Stream.of(own), others.stream().map(this::levelOf))
        .sorted()
        .skip(replica.membership().voters().size() / 2)
        .findFirst()
        .orElse(own);
  }

  /** A node that reclaims may turn out to be just as full. */
  private static boolean isBetter(Level other, Level own) {
    return own.isFull() && own.isWorseThan(other) && other != Level.RECLAIMING;
  }

  private Level levelOf(NodeId peer) {
    Notice notice = notices.get(peer);
    return notice == null ? Level.ENOUGH : notice.level();
  }

  private void tell(NodeId leader, Level own) {
    if (own == Level.ENOUGH && told == Level.ENOUGH) {
      return;
    }
    told = own;
    ForwardFrame.Builder frame = ForwardFrame.newBuilder();
    var result = frame.addAnswersBuilder().getResultBuilder();
    if (own != Level.ENOUGH) {
      result
          .getErrorBuilder()
          .getOverloadedBuilder()
          .setDiskFull(own.isFull())
          .setFinal(own == Level.READ_ONLY);
    }
    peers.soon(
        () -> {
          if (peers.isReady(leader)) {
            peers.send(leader, frame.build());
          }
        });
  }

  /** Takes a frame if it is a notice, as forward.proto describes it. */
  public boolean takes(NodeId from, ForwardFrame frame) {
    if (frame.getRun() != 0
        || frame.getAnswersCount() != 1
        || frame.getAnswers(0).getNumber() != 0) {
      return false;
    }
    var result = frame.getAnswers(0).getResult();
    noticed(from, result.hasError() ? levelIn(result.getError().getOverloaded()) : Level.ENOUGH);
    return true;
  }

  private synchronized void noticed(NodeId from, Level level) {
    notices.put(from, new Notice(level, looks));
  }

  private static Level levelIn(OverloadedDetail refusal) {
    if (!refusal.getDiskFull()) {
      return Level.RECLAIMING;
    }
    return refusal.getFinal() ? Level.READ_ONLY : Level.NO_NEW_DATA;
  }
}
