package dev.palisade.kv.server.bootstrap;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.Membership;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.PeerState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Collection;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the former peers that still run, from its creation on. One thread asks. */
public final class FormerPeerProbe {
  private static final int CONNECT_MILLIS = 2_000;

  private final Founder founder;
  private final PeerState.Founding own;
  private final Collection<String> peers;

  /** A member that lagged does not know all of its peers. */
  private final Set<String> callers = ConcurrentHashMap.newKeySet();

  /**
   * @param own what this node answers, and no other
   */
  FormerPeerProbe(Founder founder, PeerState.Founding own, Collection<String> peers) {
    this.founder = founder;
    this.own = own;
    this.peers = peers;
    founder.port().describeAs(own, own.address());
    founder
        .port()
        .onCall(
            caller -> {
              if (callers.size() < Membership.MOST_MEMBERS) {
                callers.add(caller);
              }
            });
  }

  /** Those that have called or accept a connection, by address, even if they then say nothing. */
  SortedMap<String, PeerState> present() {
    Set<String> found = new TreeSet<>(peers.stream().filter(FormerPeerProbe::listens).toList());
    found.addAll(callers);
    SortedMap<String, PeerState> answers = new TreeMap<>();
    for (String peer : found) {
      Answer answer = founder.ask(peer, true);
      PeerState state = answer.stateOf(peer);
      if (state instanceof PeerState.Misdirected) {
        founder.port().disconnect(peer);
      }
      if (!own.equals(answer.state())) { // Otherwise this node has taken the address of a lost one.
        answers.put(peer, state);
      }
    }
    return answers;
  }

  /** Whether anything accepts a connection at this {@code HOST:PORT}. */
  public static boolean listens(String peer) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      Endpoint endpoint = Endpoint.parse(peer);
      socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException | IllegalArgumentException unreachable) {
      return false;
    }
  }
}
