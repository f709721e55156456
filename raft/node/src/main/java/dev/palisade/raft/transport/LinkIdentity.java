package dev.palisade.raft.transport;

import dev.palisade.proto.raft.Hello;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The identity of this node on a link: creates its Hello and checks that of the peer.
 *
 * @param address where this node listens for its peers, host:port
 * @param scheme what it speaks there
 * @param featureLevel the highest level that this program supports
 * @param folder the id of this node's data folder
 * @param run random, and new with each start
 */
record LinkIdentity(
    long clusterId,
    NodeId self,
    String address,
    PeerScheme scheme,
    int featureLevel,
    LongSupplier folder,
    long run) {
  /** Version of the peer protocol; it rises with each incompatible change. */
  private static final int PROTOCOL = 1;

  PeerFrame helloTo(int peer) {
    return PeerFrame.newBuilder().setHello(greeting(peer)).build();
  }

  Hello greeting(int peer) {
    return Hello.newBuilder()
        .setProtocol(PROTOCOL)
        .setClusterId(clusterId)
        .setFrom(self.value())
        .setTo(peer)
        .setAddress(address)
        .setListensWithTls(scheme == PeerScheme.HTTPS)
        .setFeatureLevel(featureLevel)
        .setFolder(folder.getAsLong())
        .setRun(run)
        .build();
  }

  /** What is wrong with a peer's first frame; null if it belongs to this cluster. */
  @Nullable String defectOf(PeerFrame first) {
    if (!first.hasHello()) {
      return "the first frame is " + first.getBodyCase() + ", not HELLO";
    }
    return defectOf(first.getHello());
  }

  /** What is wrong with a peer's greeting; null if it belongs to this cluster. */
  @Nullable String defectOf(Hello hello) {
    if (hello.getProtocol() != PROTOCOL) {
      return "peer protocol " + hello.getProtocol() + " is not " + PROTOCOL;
    }
    if (hello.getClusterId() != clusterId) {
      return "n%d belongs to cluster %d, but this is %s of cluster %d; check the configured cluster id"
          .formatted(hello.getFrom(), hello.getClusterId(), self, clusterId);
    }
    if (hello.getTo() != self.value()) {
      return "n%d expects n%d here, but this is %s; check the configured members"
          .formatted(hello.getFrom(), hello.getTo(), self);
    }
    if (FeatureLevel.isBelowBaseline(hello.getFeatureLevel())) {
      return "n%d runs a version that is too old to share a cluster with %s; %s"
          .formatted(hello.getFrom(), self, FeatureLevel.UPGRADE_STEPS);
    }
    return hello.getFrom() < 1 || hello.getFrom() == self.value()
        ? "the peer claims to be n" + hello.getFrom()
        : null;
  }
}
