package dev.palisade.internal.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * Gives each connection a new context, which knows neither the sessions nor the ticket keys of the
 * others. The JDK has no switch that keeps a context from resuming sessions of TLS 1.2.
 * Thread-safe.
 */
@SuppressWarnings("deprecation") // Netty demands the negotiator, and gRPC reads it.
final class ContextPerConnection extends SslContext {
  private final Supplier<SslContext> fresh;
  private final SslContext first;

  ContextPerConnection(Supplier<SslContext> fresh) {
    this.fresh = fresh;
    first = fresh.get();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator memory) {
    return fresh.get().newEngine(memory);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator memory, String host, int port) {
    return fresh.get().newEngine(memory, host, port);
  }

  @Override
  public boolean isClient() {
    return first.isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return first.cipherSuites();
  }

  @Override
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return first.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return first.sessionContext();
  }
}
