package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState.Foreign;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Misdirected;
import dev.palisade.raft.replica.bootstrap.PeerState.Preparing;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import dev.palisade.raft.replica.bootstrap.PeerState.Silent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The peers of a {@link Newcomer}, and what each has last said. Not thread-safe. */
final class PeerAnswers {
  /** Limits what strangers can make this node remember and dial. */
  private static final int MOST_PEERS = 2 * Membership.MOST_MEMBERS;

  private final MemberAddress own;
  private final List<String> listed;
  private final TreeSet<String> peers = new TreeSet<>();
  private final TreeMap<String, PeerState> answers = new TreeMap<>();

  /** Of the answers that come from a node. */
  private final TreeMap<String, Sender> senders = new TreeMap<>();

  /** Also has the failures that {@link #noteFailure} keeps out of the answers. */
  private final TreeMap<String, PeerState> latest = new TreeMap<>();

  private final TreeMap<String, Long> calledAtNanos = new TreeMap<>();
  private final TreeMap<String, Integer> levels = new TreeMap<>();
  private boolean wasDialled;

  PeerAnswers(MemberAddress own, Collection<MemberAddress> members) {
    this.own = own;
    members.forEach(this::expect);
    listed = List.copyOf(peers);
  }

  MemberAddress own() {
    return own;
  }

  /** The peers of the settings or of the charter. */
  List<String> listed() {
    return listed;
  }

  List<String> peers() {
    return List.copyOf(peers);
  }

  void expect(MemberAddress member) {
    if (!member.overlaps(own) && peers.size() < MOST_PEERS) {
      peers.add(member.peer());
    }
  }

  void put(String peer, PeerState state, Sender sender) {
    latest.put(peer, state);
    answers.put(peer, state);
    if (isNode(state)) {
      senders.put(peer, sender);
    } else {
      senders.remove(peer);
    }
  }

  void supports(String peer, int level) {
    levels.put(peer, level);
  }

  /** The highest feature level that this node and these peers support. */
  int commonLevel(List<String> some) {
    return some.stream()
        .mapToInt(peer -> levels.getOrDefault(peer, FeatureLevel.BASELINE))
        .reduce(FeatureLevel.newest(), Math::min);
  }

  boolean hasAnsweredAsNode(String peer) {
    return senders.containsKey(peer);
  }

  /** The peer's earlier answer stays, and only the log learns of the failure. */
  void noteFailure(String peer, PeerState failure) {
    latest.put(peer, failure);
  }

  void calledBy(String peer, long nowNanos) {
    expect(new MemberAddress(peer, peer));
    if (peers.contains(peer)) {
      calledAtNanos.put(peer, nowNanos);
    }
  }

  boolean hasJustCalled(String peer, long nowNanos) {
    Long called = calledAtNanos.get(peer);
    return called != null && nowNanos - called < Newcomer.PATIENCE_NANOS;
  }

  void dialled() {
    wasDialled = true;
  }

  boolean wasDialled() {
    return wasDialled;
  }

  /** Whether a question to each peer has ended, with or without an answer. */
  boolean haveAllBeenAsked() {
    return answers.size() >= peers.size();
  }

  /** Null until a question to it has ended. */
  @Nullable PeerState of(String peer) {
    return answers.get(peer);
  }

  /** Null unless the peer runs, and says under which id. */
  @Nullable NodeId idOf(String peer) {
    return senders.get(peer) instanceof Sender.Named named ? named.id() : null;
  }

  <T extends PeerState> Stream<T> all(Class<T> kind) {
    return answers.values().stream().filter(kind::isInstance).map(kind::cast);
  }

  String addressOf(Running peer) {
    return peers.stream().filter(each -> peer.equals(of(each))).findFirst().orElseThrow();
  }

  /** For how many of these addresses a node of its own answers, this one included. Keeps N6. */
  long countNodesAt(Collection<MemberAddress> members) {
    long others =
        members.stream()
            .filter(each -> !each.overlaps(own))
            .map(each -> senders.get(each.peer()))
            .filter(Objects::nonNull)
            .distinct()
            .count();
    return members.stream().anyMatch(own::overlaps) ? others + 1 : others;
  }

  /** An empty node whose settings name no peer can only wait for one to call. */
  boolean mustListen(boolean hasData) {
    return listed.isEmpty() && !hasData;
  }

  /** Whether a longer wait would bring no further answer. */
  boolean haveAllAnswered(boolean hasData) {
    return !mustListen(hasData)
        && all(Silent.class).findAny().isEmpty()
        && all(Misdirected.class).findAny().isEmpty();
  }

  /** This node counts too. */
  boolean answersMajorityOf(Membership members) {
    List<MemberAddress> voters =
        members.voters().stream().map(members.addresses()::get).filter(Objects::nonNull).toList();
    return 2 * countNodesAt(voters) > members.voters().size();
  }

  /**
   * What is wrong with each peer, for the log.
   *
   * @param difference how a peer that founds or runs differs from this node; null if it does not
   */
  List<String> obstacles(Function<PeerState, @Nullable String> difference) {
    return describe(_ -> true, difference);
  }

  /** The same for only the peers that do not answer. */
  List<String> failures() {
    return describe(state -> !isNode(state), _ -> null);
  }

  private List<String> describe(
      Predicate<PeerState> matters, Function<PeerState, @Nullable String> difference) {
    List<String> all = new ArrayList<>();
    latest.forEach(
        (peer, state) -> {
          String obstacle =
              switch (state) {
                case Silent(var why, _) -> "does not answer: " + why;
                case Misdirected(var sender, _) ->
                    "leads to %s, whose answer does not count for it. Wait until the name leads to its own node again, or correct the address"
                        .formatted(
                            Endpoint.isSame(sender, own.peer())
                                ? "this node itself"
                                : "another node, " + sender);
                case Foreign(var why) -> why;
                case Preparing(var hasData) ->
                    hasData
                        ? "is reading its data"
                        : "is empty, and waits to join an existing cluster";
                case Founding _, Running _ -> difference.apply(state);
              };
          if (obstacle != null && matters.test(state)) {
            all.add(peer + " " + obstacle);
          }
        });
    return all;
  }

  private static boolean isNode(PeerState state) {
    return switch (state) {
      case Preparing _, Founding _, Running _ -> true;
      case Silent _, Misdirected _, Foreign _ -> false;
    };
  }
}
