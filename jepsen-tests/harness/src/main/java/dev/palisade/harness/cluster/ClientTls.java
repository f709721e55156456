package dev.palisade.harness.cluster;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.harness.net.Address;
import dev.palisade.internal.tls.Tls;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How clients connect to the nodes of a run.
 *
 * @param folder has their certificate; null for connections without TLS
 */
public record ClientTls(@Nullable Path folder) {
  /** Connections without TLS. */
  public static final ClientTls NONE = new ClientTls(null);

  /** Begins a client of Palisade's native API. */
  public PalisadeClientBuilder palisade() {
    return folder == null ? PalisadeClient.builder() : PalisadeClient.builder().tls(folder);
  }

  /** Begins a gRPC channel to a node. */
  public NettyChannelBuilder channel(Address node) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(new InetSocketAddress(node.host(), node.port()));
    return folder == null ? builder.usePlaintext() : builder.sslContext(open(folder).toServers());
  }

  /** Begins an HTTP client for URLs with the {@link #scheme}. */
  public HttpClient.Builder http() {
    HttpClient.Builder builder = HttpClient.newBuilder();
    return folder == null ? builder : builder.sslContext(open(folder).toPages());
  }

  /** {@code http} or {@code https}. */
  public String scheme() {
    return folder == null ? "http" : "https";
  }

  /** The result needs no closing, because it does not watch its files. */
  private static Tls open(Path folder) {
    try {
      return Tls.openForClient(folder);
    } catch (IOException e) {
      throw new ClusterException("could not read the certificate in " + folder, e);
    }
  }
}
