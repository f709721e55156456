package dev.palisade.harness.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A range of TCP ports on the loopback address, reserved for one run. The process that listens on
 * the range's first port owns it, and the operating system releases it when that process dies.
 * Without reservation, the port of a node that is down would look free, and a node of another run
 * could take it and receive this run's messages.
 *
 * <p>All ranges lie below the ephemeral ports. Otherwise, while a node is down, a peer's connection
 * attempt could be assigned the node's own port and keep the node from restarting. Not thread-safe.
 */
public final class PortRange implements AutoCloseable {
  /** Local clusters take the ports below this, and know nothing of ranges. */
  private static final int FROM = 26_700;

  private static final int RANGE = 150;
  private static final int RANGES = 40;

  /** Ranges among the ports of local clusters, used only when all the others are taken. */
  private static final int SPARE_RANGES = 40;

  private static final int BACKLOG = 128;

  private final ServerSocket owner;
  private final int toExclusive;
  private int next;

  private PortRange(ServerSocket owner) {
    this.owner = owner;
    this.next = owner.getLocalPort() + 1;
    this.toExclusive = owner.getLocalPort() + RANGE;
  }

  /**
   * Reserves a free range.
   *
   * @param rng chooses where to start looking
   * @throws NetException when every range is taken
   */
  public static PortRange claim(RandomGenerator rng) {
    for (int port : firstPorts(rng)) {
      try {
        return new PortRange(open(port));
      } catch (IOException taken) {
        // Taken: try the next one.
      }
    }
    throw new NetException(
        "no free port range from %d to %d; other runs use all of them"
            .formatted(FROM - SPARE_RANGES * RANGE, FROM + RANGES * RANGE - 1));
  }

  /** The first port of every range, in the order in which a run tries them. */
  static List<Integer> firstPorts(RandomGenerator rng) {
    int first = rng.nextInt(RANGES);
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < RANGES; i++) {
      ports.add(FROM + (first + i) % RANGES * RANGE);
    }
    for (int i = 1; i <= SPARE_RANGES; i++) {
      ports.add(FROM - i * RANGE);
    }
    return ports;
  }

  private static ServerSocket open(int port) throws IOException {
    return new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress());
  }

  /**
   * Sockets listening on different ports of the range; the caller closes them.
   *
   * @throws NetException when fewer ports are free
   */
  List<ServerSocket> listen(int count) {
    List<ServerSocket> sockets = new ArrayList<>();
    while (sockets.size() < count && next < toExclusive) {
      try {
        sockets.add(open(next));
      } catch (IOException taken) {
        // Taken by a program that does not use ranges.
      }
      next++;
    }
    if (sockets.size() < count) {
      sockets.forEach(PortRange::close);
      throw new NetException(
          "fewer than %d free ports from %d to %d"
              .formatted(count, owner.getLocalPort() + 1, toExclusive - 1));
    }
    return sockets;
  }

  /** The same on ports that follow each other. */
  List<ServerSocket> listenInARow(int count) {
    Deque<ServerSocket> row = new ArrayDeque<>(listen(count));
    try {
      while (row.getLast().getLocalPort() - row.getFirst().getLocalPort() >= count) {
        close(row.removeFirst());
        row.addAll(listen(1));
      }
      return List.copyOf(row);
    } catch (NetException e) {
      row.forEach(PortRange::close);
      throw e;
    }
  }

  /** Ports of the range that were free a moment ago; none is returned twice. */
  public List<Integer> choose(int count) {
    List<ServerSocket> sockets = listen(count);
    List<Integer> ports = sockets.stream().map(ServerSocket::getLocalPort).toList();
    sockets.forEach(PortRange::close);
    return ports;
  }

  /** Releases the range; sockets that listen on it are not affected. */
  @Override
  public void close() {
    close(owner);
  }

  static void close(ServerSocket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new NetException("could not close " + socket, e);
    }
  }
}
