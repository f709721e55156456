package dev.palisade.harness.net;

import java.util.Optional;
import java.util.random.RandomGenerator;

/** Creates networks of either kind. */
public final class Nets {
  private Nets() {}

  /** Why a kind of network is not available here, and what to do; empty if it is available. */
  public static Optional<String> unavailableReason(NetKind kind) {
    return switch (kind) {
      case PROXY -> Optional.empty();
      case NETNS -> NetnsNet.unavailableReason();
    };
  }

  /**
   * Why a kind of network can neither reset connections nor leave them half open here, and what to
   * do; empty if it can.
   */
  public static Optional<String> resetUnavailableReason(NetKind kind) {
    return switch (kind) {
      case PROXY -> Optional.empty();
      case NETNS -> EndedConnection.unavailableReason();
    };
  }

  /**
   * Creates the network of a run.
   *
   * @param rng chooses ports
   * @throws NetException when it is not available; nothing is left then
   */
  public static Net open(NetKind kind, int nodes, RandomGenerator rng) {
    return open(kind, nodes, 1, rng);
  }

  /** The same for nodes that listen for their peers on several ports, which follow each other. */
  public static Net open(NetKind kind, int nodes, int peerPorts, RandomGenerator rng) {
    if (peerPorts < 1) {
      throw new IllegalArgumentException(
          "invalid number of ports for peers " + peerPorts + "; expected at least 1");
    }
    unavailableReason(kind)
        .ifPresent(
            why -> {
              throw new NetException("a network of kind " + kind.word() + ": " + why);
            });
    return switch (kind) {
      case PROXY -> ProxyNet.open(nodes, peerPorts, rng);
      case NETNS -> NetnsNet.open(nodes, peerPorts);
    };
  }
}
