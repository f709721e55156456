package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.replica.bootstrap.PeerState.Misdirected;

/**
 * How a question to a peer has ended. An address proves no identity: a name may still lead to the
 * old address of a pod, and a certificate may fit all nodes. So each answer says who gives it.
 *
 * @param supportedLevel the highest feature level that the sender's program is known to support
 */
public record Answer(PeerState state, Sender sender, int supportedLevel) {
  /** An answer of this program. */
  public Answer(PeerState state, Sender sender) {
    this(state, sender, FeatureLevel.newest());
  }

  /** No node has answered. */
  public static Answer failure(PeerState state) {
    return new Answer(state, new Sender.Nobody());
  }

  /** What this answer says of the peer with this address. */
  public PeerState stateOf(String peer) {
    return sender instanceof Sender.Named(var addresses, _)
            && addresses.stream().noneMatch(each -> Endpoint.isSame(each, peer))
        ? new Misdirected(addresses.getFirst(), state)
        : state;
  }
}
