package dev.palisade.raft.transport;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState;
import io.grpc.Context;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hosts from which this node accepts an id that its configuration lacks. A follower that was
 * away needs that for a new leader. The greeting of that node proves nothing, so its host must be
 * that of a known member, stand in the settings, or come from a member that this node has dialled.
 * Thread-safe.
 */
final class UnknownPeers {
  /** Limits how often strangers can make this node ask. */
  private static final long ASK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A refused node tries again within a second. A later removal must end its confirmation. */
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The hosts in the configuration of one member. */
  private record Answer(Map<NodeId, String> hosts, long atNanos) {}

  private final long clusterId;
  private final Map<NodeId, InetSocketAddress> settings;
  private final Supplier<Map<NodeId, PeerLinks>> members;

  // Guarded by this.
  private final TreeMap<NodeId, Answer> answers = new TreeMap<>();
  private long nextQuestionNanos = System.nanoTime();

  /**
   * @param members the links to the other members of this node's configuration
   */
  UnknownPeers(
      long clusterId,
      Map<NodeId, InetSocketAddress> settings,
      Supplier<Map<NodeId, PeerLinks>> members) {
    this.clusterId = clusterId;
    this.settings = Map.copyOf(settings);
    this.members = members;
  }

  /** A certificate for one of these may speak for the node. */
  Collection<String> hostsOf(NodeId node) {
    Stream<InetSocketAddress> known =
        Stream.concat(
            members.get().values().stream().map(PeerLinks::address),
            Stream.ofNullable(settings.get(node)));
    return Stream.concat(
            known.map(InetSocketAddress::getHostString), Stream.ofNullable(confirmedHostOf(node)))
        .toList();
  }

  /** Asks the members for their configurations, and does not wait. */
  void askMembers() {
    if (isQuestionDue()) {
      // In the context of the refused call, gRPC would cancel the questions with it.
      Context.ROOT.run(() -> members.get().forEach(this::ask));
    }
  }

  private void ask(NodeId member, PeerLinks links) {
    links.snapshots().describe(state -> answered(member, state));
  }

  private synchronized boolean isQuestionDue() {
    long now = System.nanoTime();
    if (now - nextQuestionNanos < 0) {
      return false;
    }
    nextQuestionNanos = now + ASK_EVERY_NANOS;
    return true;
  }

  private synchronized void answered(NodeId member, PeerState state) {
    if (state instanceof PeerState.Running running && running.clusterId() == clusterId) {
      Map<NodeId, String> hosts = new TreeMap<>();
      running
          .members()
          .addresses()
          .forEach(
              (node, address) -> {
                if (Endpoint.defectOf(address.peer()) == null) {
                  hosts.put(node, Endpoint.parse(address.peer()).host());
                }
              });
      answers.put(member, new Answer(hosts, System.nanoTime()));
    }
  }

  private synchronized @Nullable String confirmedHostOf(NodeId node) {
    long now = System.nanoTime();
    answers.values().removeIf(answer -> now - answer.atNanos() > MAX_AGE_NANOS);
    return answers.values().stream()
        .flatMap(answer -> Stream.ofNullable(answer.hosts().get(node)))
        .findFirst()
        .orElse(null);
  }
}
