package dev.palisade.cli.local;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Free TCP ports for servers on the loopback address. They lie below the range from which operating
 * systems take ports for outgoing connections. Otherwise, while a node is down, a peer that tries
 * to connect to it could be assigned the node's own port, and the node could not start again.
 */
public final class FreePorts {
  private static final int FROM = 20_000;

  /** The port ranges of the harness begin here. */
  private static final int TO_EXCLUSIVE = 26_700;

  private static final int RESERVE_MILLIS = 1_000;

  private FreePorts() {}

  /**
   * Different free ports, reserved while their servers start.
   *
   * @throws IOException if there are not enough free ports
   */
  public static List<Integer> choose(int count, RandomGenerator random) throws IOException {
    List<Integer> chosen = new ArrayList<>();
    int port = random.nextInt(FROM, TO_EXCLUSIVE);
    for (int tried = 0; tried < TO_EXCLUSIVE - FROM && chosen.size() < count; tried++) {
      if (isUnused(port) && reserve(port)) {
        chosen.add(port);
      }
      port = port + 1 == TO_EXCLUSIVE ? FROM : port + 1;
    }
    if (chosen.size() < count) {
      throw new IOException(
          "fewer than " + count + " free ports from " + FROM + " to " + (TO_EXCLUSIVE - 1));
    }
    return List.copyOf(chosen);
  }

  /** Without SO_REUSEADDR, a port with a connection in TIME_WAIT counts as used. */
  private static boolean isUnused(int port) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(false);
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (BindException used) {
      return false;
    }
  }

  /**
   * Leaves a connection in TIME_WAIT on the port, which Linux keeps for a minute. No process
   * chooses the port meanwhile, but a server can listen on it, because servers set SO_REUSEADDR.
   *
   * @return false if another process was faster
   */
  private static boolean reserve(int port) throws IOException {
    try (ServerSocket listener = bindOrNull(port);
        Socket caller = new Socket(Proxy.NO_PROXY)) {
      if (listener == null) {
        return false;
      }
      try {
        listener.setSoTimeout(RESERVE_MILLIS);
        caller.connect(listener.getLocalSocketAddress(), RESERVE_MILLIS);
        listener.accept().close(); // The side that closes first keeps the connection.
      } catch (IOException filtered) {
        // The port is free all the same.
      }
      return true;
    }
  }

  /** Whether another process listens on this port. */
  public static boolean isTaken(int port) {
    try (ServerSocket socket = bindOrNull(port)) {
      return socket == null;
    } catch (IOException closing) {
      return false;
    }
  }

  private static @Nullable ServerSocket bindOrNull(int port) {
    try {
      return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    } catch (IOException taken) {
      return null;
    }
  }
}
