package dev.palisade.harness.net;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * An HTTP proxy for one node's outgoing connections (RFC 9110, CONNECT). It forwards each to the
 * fault proxy between that node and the requested one. Thread-safe.
 */
final class ConnectRelay {
  private static final int MAX_REQUEST_BYTES = 4096;
  private static final int REQUEST_MILLIS = 5_000;

  private final ServerSocket socket;

  /** Carries a connection to where it was dialled; returns at once. */
  interface Carrier {
    void carry(Socket dialler);
  }

  private final Map<String, Carrier> targets;

  /**
   * @param targets by the requested address, such as {@code 127.0.0.1:21000}
   */
  ConnectRelay(ServerSocket socket, Map<String, Carrier> targets) {
    this.socket = socket;
    this.targets = Map.copyOf(targets);
    Thread.ofVirtual().name("relay-" + port()).start(this::accept);
  }

  int port() {
    return socket.getLocalPort();
  }

  private void accept() {
    while (!socket.isClosed()) {
      try {
        Socket dialler = socket.accept();
        Thread.ofVirtual().name("relay").start(() -> lead(dialler));
      } catch (IOException e) {
        // Closed, or the client disconnected before it was accepted.
      }
    }
  }

  private void lead(Socket dialler) {
    try {
      dialler.setSoTimeout(REQUEST_MILLIS);
      String[] words = request(dialler.getInputStream()).split(" ", 3);
      Carrier target =
          words.length == 3 && words[0].equals("CONNECT") ? targets.get(words[1]) : null;
      String answer = target == null ? "404 Not Found" : "200 OK";
      dialler
          .getOutputStream()
          .write(("HTTP/1.1 " + answer + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
      if (target != null) {
        dialler.setSoTimeout(0);
        target.carry(dialler);
        return;
      }
    } catch (IOException broken) {
      // The node will dial again.
    }
    close(dialler);
  }

  /**
   * Reads the target of a CONNECT request.
   *
   * @throws IOException for any other request
   */
  static InetSocketAddress target(InputStream in) throws IOException {
    String[] words = request(in).split(" ", 3);
    int colon = words.length == 3 ? words[1].lastIndexOf(':') : -1;
    if (colon < 0 || !words[0].equals("CONNECT")) {
      throw new IOException("expected CONNECT, got " + words[0]);
    }
    return new InetSocketAddress(
        words[1].substring(0, colon), Integer.parseInt(words[1].substring(colon + 1)));
  }

  /** Reads byte by byte, because anything after the request belongs to the connection. */
  private static String request(InputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0 || text.length() == MAX_REQUEST_BYTES) {
        throw new IOException("no request");
      }
      text.append((char) next);
    }
    return text.toString();
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException closedAlready) {
      // It was about to be closed anyway.
    }
  }

  void close() {
    PortRange.close(socket);
  }
}
