package dev.palisade.cli.load;

import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFiles;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** A plain gRPC channel, as used by clients in other languages, to measure their performance. */
final class PlainChannel {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private PlainChannel() {}

  /**
   * A connection to a node's port for clients.
   *
   * @param tls the identity to show; empty for a connection without TLS
   * @param login a token, or NAME:PASSWORD, to show with each call; empty for none
   */
  static ManagedChannelBuilder<?> to(
      String endpoint, Optional<TlsFiles> tls, Optional<String> login) {
    ManagedChannelBuilder<?> channel =
        tls.isEmpty()
            ? Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
            : NettyChannelBuilder.forTarget(endpoint).sslContext(context(tls.get()));
    login.ifPresent(
        shown -> {
          Metadata headers = new Metadata();
          headers.put(AUTHORIZATION, authorization(shown));
          channel.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
        });
    return channel;
  }

  private static String authorization(String login) {
    return login.contains(":")
        ? "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8))
        : "Bearer " + login;
  }

  private static SslContext context(TlsFiles files) {
    try (Tls tls = Tls.openForClient(files)) {
      return tls.toServers();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the certificates in " + files, e);
    }
  }
}
