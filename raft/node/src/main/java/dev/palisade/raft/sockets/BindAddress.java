package dev.palisade.raft.sockets;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** Turns an address of the settings into the one that a port binds. */
public final class BindAddress {
  private BindAddress() {}

  /** Java binds the wildcard of IPv4 in both families, but refuses {@code [::]} without IPv6. */
  public static SocketAddress of(SocketAddress given) {
    if (!(given instanceof InetSocketAddress tcp)) {
      return given;
    }
    InetSocketAddress resolved = new InetSocketAddress(tcp.getHostString(), tcp.getPort());
    return !resolved.isUnresolved() && resolved.getAddress().isAnyLocalAddress()
        ? new InetSocketAddress("0.0.0.0", tcp.getPort())
        : resolved;
  }
}
