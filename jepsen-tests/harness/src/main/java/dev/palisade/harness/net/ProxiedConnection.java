package dev.palisade.harness.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** One connection through a proxy: the dialling node's socket and the proxy's own to the target. */
final class ProxiedConnection {
  private static final int CONNECT_MILLIS = 5_000;

  private final Socket dialler;
  private final Socket target = new Socket();
  private final Consumer<ProxiedConnection> over;
  private final CountDownLatch pumps = new CountDownLatch(2);

  /** Set once the target is dialled; before that, it has no connection to lose. */
  private volatile boolean connected;

  /** Set when the target has lost the connection and the dialling side must not notice. */
  private volatile boolean halfOpen;

  /**
   * @param over called when both sides are closed
   */
  ProxiedConnection(Socket dialler, Consumer<ProxiedConnection> over) {
    this.dialler = dialler;
    this.over = over;
  }

  /** Dials the target once both directions let a handshake pass, then forwards data. */
  void run(InetSocketAddress address, LinkState there, LinkState back) {
    try {
      there.awaitOpen();
      back.awaitOpen();
      dialler.setTcpNoDelay(true);
      target.setTcpNoDelay(true);
      target.connect(address, CONNECT_MILLIS);
      connected = true;
    } catch (IOException refused) {
      reset();
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      reset();
      return;
    }
    Pump answers = new Pump(target, dialler, back, this::broken);
    Thread.ofVirtual().name("answers").start(() -> pump(answers));
    pump(new Pump(dialler, target, there, this::broken));
  }

  private void pump(Pump pump) {
    pump.run();
    pumps.countDown();
    if (pumps.getCount() == 0 && !halfOpen) {
      close(dialler, false);
      close(target, false);
      over.accept(this);
    }
  }

  private void broken() {
    if (!halfOpen) {
      reset();
    }
  }

  /** Resets both sides. */
  void reset() {
    halfOpen = false;
    close(dialler, true);
    close(target, true);
    over.accept(this);
  }

  /**
   * Resets the target's side only.
   *
   * @return false, without any effect, if the target has not been dialled yet
   */
  boolean forgetAtTarget() {
    if (!connected) {
      return false;
    }
    halfOpen = true;
    close(target, true);
    return true;
  }

  /** Closes a socket. Idempotent. */
  static void close(Socket socket, boolean abruptly) {
    try {
      if (abruptly) {
        socket.setSoLinger(true, 0);
      }
      socket.close();
    } catch (IOException closedAlready) {
      // It was about to be closed anyway.
    }
  }
}
