package dev.palisade.internal.tls;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;

/** A handshake without a network: two engines in turn. */
final class Handshake {
  private static final int MOST_TURNS = 100;

  private final SSLEngine client;
  private final SSLEngine server;
  private final ByteBuffer toServer = ByteBuffer.allocate(1 << 17);
  private final ByteBuffer toClient = ByteBuffer.allocate(1 << 17);

  private Handshake(SSLEngine client, SSLEngine server) {
    this.client = client;
    this.server = server;
  }

  /** The session that the server has afterwards. */
  static SSLSession run(SslContext client, SslContext server, String host) throws SSLException {
    SSLEngine dialling = client.newEngine(UnpooledByteBufAllocator.DEFAULT, host, 7001);
    SSLParameters parameters = dialling.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // As gRPC does.
    dialling.setSSLParameters(parameters);
    SSLEngine listening = server.newEngine(UnpooledByteBufAllocator.DEFAULT);
    return new Handshake(dialling, listening).run();
  }

  static SSLSession run(SslContext client, SslContext server) throws SSLException {
    return run(client, server, "127.0.0.1");
  }

  private SSLSession run() throws SSLException {
    client.beginHandshake();
    server.beginHandshake();
    for (int i = 0; i < MOST_TURNS; i++) {
      boolean moved = turn(client, toClient, toServer);
      moved |= turn(server, toServer, toClient);
      if (!moved) {
        break;
      }
    }
    if (isBusy(client) || isBusy(server)) {
      throw new SSLException("the handshake did not end");
    }
    return server.getSession();
  }

  private static boolean isBusy(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING
        && engine.getHandshakeStatus() != HandshakeStatus.FINISHED;
  }

  private static boolean turn(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    runTasks(engine);
    ByteBuffer ignored = ByteBuffer.allocate(1 << 15);
    int written = engine.wrap(ByteBuffer.allocate(0), out).bytesProduced();
    runTasks(engine);
    in.flip();
    int read = in.hasRemaining() ? engine.unwrap(in, ignored).bytesConsumed() : 0;
    in.compact();
    runTasks(engine);
    return written + read > 0 || engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
  }

  private static void runTasks(SSLEngine engine) {
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
  }
}
