package dev.palisade.harness.net;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The network between the nodes of one run. Thread-safe.
 *
 * <p>Impairments are added to and removed from links one by one, so that faults may overlap.
 * Methods throw {@link NetException} when the operating system refuses.
 */
public interface Net extends AutoCloseable {
  /** The kind of this network. */
  NetKind kind();

  /** The address on which a node serves clients. */
  Address client(int node);

  /** The address on which a node listens for its peers. */
  Address peerBind(int node);

  /** The address that one node dials to reach another. */
  Address peerDial(int from, int to);

  /**
   * An HTTP proxy that forwards a node's connections to the right address, for systems in which all
   * nodes must know a peer by the same address: its {@link #peerBind}. Empty if that address can be
   * dialled directly.
   */
  Optional<Address> relay(int from);

  /** Wraps a command so that it runs in a node's network. */
  List<String> inside(int node, List<String> command);

  /**
   * Shell commands, one per line, that remove what would remain if this process were killed; may be
   * empty.
   */
  List<String> cleanup();

  /** Why a kind of impairment is not available here; empty if it is available. */
  Optional<String> unavailableReason(Class<? extends Impairment> impairment);

  /** Impairs links until the returned hold is taken off. */
  Hold impair(Collection<Link> links, Impairment impairment);

  /** How often a delay, a loss or a cut has held up data on this link; 0 if nobody counts that. */
  default long timesHeldUp(Link link) {
    return 0;
  }

  /** Why connections can be neither reset nor left half open here; empty if they can. */
  Optional<String> resetUnavailableReason();

  /**
   * Resets all connections over these links, once; new ones may be opened at once.
   *
   * @return whether there were any
   */
  boolean reset(Collection<Link> links);

  /**
   * Closes every connection that {@code from} opened to {@code to}, on the accepting side only: the
   * dialling side does not notice until the hold is taken off. New connections work.
   *
   * @return empty if there was no such connection
   */
  Optional<Hold> halfOpen(Collection<Link> links);

  /** Removes everything that this network created. Idempotent. */
  @Override
  void close();

  /** An impairment in effect. */
  interface Hold {
    /** Ends it. Idempotent. */
    void off();
  }
}
