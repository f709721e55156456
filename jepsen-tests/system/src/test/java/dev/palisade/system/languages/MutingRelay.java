package dev.palisade.system.languages;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Stands in for a node's port. Requests always arrive, but a test can drop or delay answers. */
final class MutingRelay implements AutoCloseable {
  private final ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService late = Executors.newSingleThreadScheduledExecutor();
  private final Duration delay;
  private volatile boolean isMuted;
  private volatile String target;

  MutingRelay(String node) throws IOException {
    this(node, Duration.ZERO);
  }

  MutingRelay(String node, Duration delay) throws IOException {
    this.delay = delay;
    target = node;
    Thread.startVirtualThread(this::accept);
  }

  List<String> addresses() {
    return List.of("127.0.0.1:" + port.getLocalPort());
  }

  void leadTo(String node) throws IOException {
    target = node;
    reconnect();
  }

  void mute() {
    isMuted = true;
  }

  /** Breaks the open connections. New ones get their answers. */
  synchronized void reconnect() throws IOException {
    for (Socket each : sockets) {
      each.close();
    }
    isMuted = false;
  }

  @Override
  public void close() throws IOException {
    port.close();
    reconnect();
    late.shutdownNow();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = port.accept();
        URI node = URI.create("//" + target);
        connect(client, new Socket(node.getHost(), node.getPort()));
      }
    } catch (IOException closed) {
      // The test is over.
    }
  }

  private synchronized void connect(Socket client, Socket node) {
    sockets.addAll(List.of(client, node));
    Thread.startVirtualThread(() -> carry(client, node, false));
    Thread.startVirtualThread(() -> carry(node, client, true));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // A write fails only if the client has gone.
  private void sendLate(Socket to, byte[] piece) {
    late.schedule(
        () -> {
          to.getOutputStream().write(piece);
          return piece;
        },
        delay.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  private void carry(Socket from, Socket to, boolean isAnswer) {
    byte[] piece = new byte[8192];
    try (from;
        to) {
      for (int count; (count = from.getInputStream().read(piece)) >= 0; ) {
        if (isAnswer && isMuted) {
          continue;
        }
        if (isAnswer && delay.isPositive()) {
          sendLate(to, Arrays.copyOf(piece, count));
        } else {
          to.getOutputStream().write(piece, 0, count);
        }
      }
    } catch (IOException closed) {
      // The client connects again.
    }
  }
}
