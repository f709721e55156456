package dev.palisade.kv.server.bootstrap;

import dev.palisade.kv.backup.recovery.DisasterRecovery;
import dev.palisade.kv.backup.recovery.NewNode;
import dev.palisade.kv.migration.folder.EtcdFolder;
import dev.palisade.kv.migration.log.EtcdLog;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.rocks.DurableFiles;
import dev.palisade.kv.rocks.LastMembership;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.RevisionJump;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.log.LoggedMembership;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.ClusterIds;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.bootstrap.Newcomer;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.runtime.ReadOnlyDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * etcd's flag {@code force-new-cluster}: a {@link DisasterRecovery} within the member's own folder.
 * The flag may stand in a unit that all members share.
 *
 * <ul>
 *   <li>F1: it changes no data while a former peer runs. It listens before it asks, so two members
 *       that start together notice each other.
 *   <li>F2: after one start with the flag, also on an empty folder, it needs a start without it.
 *   <li>F3: so it does once a peer has begun another cluster, which may be down at the next
 *       attempt.
 * </ul>
 */
public final class ForcedCluster {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final NodeId FIRST = new NodeId(1);
  private static final long ASK_MILLIS = 250;

  private final InitialCluster initial;
  private final EtcdFolder etcd;
  private final Path data;
  private final RecoveryFolder files;

  public ForcedCluster(InitialCluster initial, EtcdFolder etcd) {
    this.initial = initial;
    this.etcd = etcd;
    data = etcd.data();
    files = new RecoveryFolder(data);
  }

  /** Every start calls this first, with or without the flag, once it holds the folder. */
  public void resume() throws IOException {
    files.settle();
    if (!initial.forcesNew()) {
      files.clearMarks();
    }
  }

  /**
   * What a start with the flag would do, as a sentence. It changes nothing.
   *
   * @throws BootstrapException if that start would be refused
   */
  public String preview() throws IOException {
    Optional<String> idle = whyIdle();
    if (idle.isPresent()) {
      return "force-new-cluster has no effect: " + idle.get();
    }
    Identity old = NodeFolder.identityIn(data);
    requireNone(
        peersOf(old.self(), membersKnownTo(old)).stream()
            .filter(FormerPeerProbe::listens)
            .toList());
    return "force-new-cluster makes this member a new cluster of one, and keeps its old data in %s; writes that never reached it are lost"
        .formatted(files.kept());
  }

  /**
   * Does what the flag asks for.
   *
   * @param config with any ids
   * @throws BootstrapException if it is refused; the data is unchanged
   */
  public void run(NodeFolder folder, ServerConfig config) throws IOException, InterruptedException {
    Optional<String> idle = whyIdle();
    if (idle.isPresent()) {
      files.markUsed(); // Keeps F2.
      LOG.warn("force-new-cluster has no effect: {}; remove the flag", idle.get());
      return;
    }
    etcd.reserveForNode();
    Identity old = folder.identity();
    Membership known = membersKnownTo(old);
    NewNode node = successorOf(old.self(), known);
    Charter charter =
        new Charter(node.membership(), "", "recovered as cluster " + node.clusterId());
    try (Founder founder = new Founder(folder, initial, config, true)) {
      founder.port().expect(known);
      recover(
          old,
          node,
          new FormerPeerProbe(
              founder, new PeerState.Founding(charter, FIRST), peersOf(old.self(), known)));
    }
  }

  private void recover(Identity old, NewNode node, FormerPeerProbe peers)
      throws IOException, InterruptedException {
    LOG.info("force-new-cluster: checking that no former peer runs");
    long beganNanos = System.nanoTime();
    do {
      requireAlone(old, peers.present());
      Thread.sleep(ASK_MILLIS);
    } while (System.nanoTime() - beganNanos < Newcomer.PATIENCE_NANOS);
    try {
      DurableFiles.createFolder(files.draft());
      long revision = DisasterRecovery.recover(data, files.draft(), node).revision();
      boolean isSmall = NewNode.jumpOf(files.draft()) == RevisionJump.SMALL;
      requireAlone(old, peers.present());
      files.decide();
      LOG.warn(
          "forced a new cluster from this member's data at revision {}; revisions make a {} jump, and old tokens are refused; the old data is in {}; remove the flag, and never start another member on its old data",
          revision,
          isSmall ? "small" : "large",
          files.kept());
    } finally {
      files.settle();
    }
  }

  /** Empty if the flag acts. */
  private Optional<String> whyIdle() throws IOException {
    if (!files.isDecided() && !new DataFolder(data).hasNode()) {
      requireNoPeersOfEtcd();
      return Optional.of("the folder holds no other members to drop");
    }
    if (files.isDecided() || Files.exists(files.used())) {
      return Optional.of("it acts again only after a start without it");
    }
    if (Files.exists(files.refused())) {
      throw secondCluster();
    }
    return Optional.empty();
  }

  /** The takeover would wait for them. */
  private void requireNoPeersOfEtcd() throws IOException {
    if (!etcd.hasDatabase() || EtcdLog.filesIn(etcd.wal()).isEmpty()) {
      return;
    }
    int members = EtcdLog.open(etcd.wal(), etcd.snap()).end().getMembersCount();
    if (members > 1) {
      throw new BootstrapException(
          "force-new-cluster does not drop members from etcd's data, which names %d members. To move them all to Palisade, remove the flag. If the others are gone for good, %sstart etcd itself once with the flag, stop it, and start Palisade"
              .formatted(members, etcd.isBarred() ? "go back as the file 'proxy' says, " : ""));
    }
  }

  /** As in etcd, it keeps its peer URLs. */
  private NewNode successorOf(NodeId self, Membership members) {
    MemberAddress own =
        members.addresses().getOrDefault(self, initial.ownAt(initial.advertisedPeerUrls()));
    return new NewNode(
        ClusterIds.of(RANDOM.nextLong()),
        FIRST,
        Membership.ofVoters(List.of(FIRST)).withAddresses(Map.of(FIRST, own)),
        Continuation.NEW_EPOCH);
  }

  /** The log lacks them after a snapshot from the leader, and the state does in a young cluster. */
  private Membership membersKnownTo(Identity old) throws IOException {
    DataFolder folder = new DataFolder(data);
    return LoggedMembership.latest(new ReadOnlyDisk(folder.log()))
        .or(() -> LastMembership.in(folder.state()))
        .orElse(old.initial());
  }

  private static List<String> peersOf(NodeId self, Membership members) {
    return members.addresses().entrySet().stream()
        .filter(each -> !each.getKey().equals(self))
        .map(each -> each.getValue().peer())
        .toList();
  }

  private void requireAlone(Identity old, SortedMap<String, PeerState> present) throws IOException {
    for (var peer : present.entrySet()) {
      if (hasMovedOn(peer.getValue(), old)) {
        files.markRefused(
            "the former peer at "
                + peer.getKey()
                + " has begun another cluster, or tried to"); // Keeps F3.
        throw secondCluster();
      }
    }
    requireNone(present.keySet()); // Keeps F1.
  }

  private static boolean hasMovedOn(PeerState peer, Identity old) {
    return switch (peer) {
      case PeerState.Running running -> running.clusterId() != old.clusterId();
      case PeerState.Founding founding -> founding.charter().hasData();
      case PeerState.Preparing _, PeerState.Foreign _, PeerState.Silent _ -> false;
      // It still refuses this start by F1: that node may be a former peer that has moved.
      case PeerState.Misdirected _ -> false;
    };
  }

  private static void requireNone(Collection<String> present) {
    if (!present.isEmpty()) {
      throw new BootstrapException(
          "force-new-cluster is refused, because a former peer answers at %s. If a majority of the members has its data, remove the flag. Otherwise stop all other members, and start this one again. If another program has that address now, use 'palisade recover'"
              .formatted(String.join(", ", present)));
    }
  }

  private BootstrapException secondCluster() throws IOException {
    return new BootstrapException(
        "force-new-cluster is refused, because %s. Remove the flag from this member. %s. To go on with this member's data instead, stop all others and delete %s"
            .formatted(
                Files.readString(files.refused()),
                InitialCluster.STEPS_TO_RETURN,
                files.refused()));
  }
}
