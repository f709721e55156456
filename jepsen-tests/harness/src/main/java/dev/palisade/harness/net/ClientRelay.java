package dev.palisade.harness.net;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * An HTTP proxy (RFC 9110, CONNECT) between clients and nodes on this machine, which can cut them
 * off. Data on a cut link arrives after healing, as if TCP had retransmitted it. Thread-safe.
 */
public final class ClientRelay implements AutoCloseable {
  private static final Impairment CUT = new Impairment.Cut();

  private final LinkState state = new LinkState();
  private final ConnectRelay relay;
  private boolean isCut;

  /** Listens on the loopback address, and leads only to these nodes. */
  public ClientRelay(Collection<Address> nodes) {
    Map<String, ConnectRelay.Carrier> targets = new TreeMap<>();
    nodes.forEach(
        node -> targets.put(node.toString(), dialler -> ProxyNet.carry(dialler, node, state)));
    relay = new ConnectRelay(ReplyLosingRelay.listen(), targets);
  }

  /** The port to give the clients as their HTTP proxy. */
  public int port() {
    return relay.port();
  }

  /** Lets nothing pass in either direction, or everything again. */
  public synchronized void setCut(boolean cuts) {
    if (cuts && !isCut) {
      state.add(CUT);
    } else if (!cuts && isCut) {
      state.remove(CUT);
    }
    isCut = cuts;
  }

  /** Accepts no more connections; those that exist end with their clients. */
  @Override
  public void close() {
    setCut(false);
    relay.close();
  }
}
