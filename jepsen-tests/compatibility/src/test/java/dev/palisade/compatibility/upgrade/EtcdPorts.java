package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Connections to the etcd port of every node. Thread-safe. */
final class EtcdPorts implements AutoCloseable {
  /** How calls end while a node stops or starts, or the leader changes. */
  private static final Set<Status.Code> PASSING =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.CANCELLED);

  private final List<ManagedChannel> channels = new ArrayList<>();

  EtcdPorts(MixedCluster cluster, String token) {
    for (String endpoint : cluster.processes().file().etcdEndpoints()) {
      channels.add(
          Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
              .proxyDetector(_ -> null)
              .intercept(header("token", token))
              .build());
    }
  }

  int count() {
    return channels.size();
  }

  /** The ports are counted from 0, round and round. */
  Channel channel(int port) {
    ManagedChannel channel = channels.get(port % count());
    channel.resetConnectBackoff();
    return channel;
  }

  /** Repeats a call until this port answers or refuses it. So the call must be safe to repeat. */
  <T> T call(int port, Function<Channel, T> call) {
    return await("an answer of etcd port " + port % count())
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .dontCatchUncaughtExceptions()
        .ignoreExceptionsMatching(EtcdPorts::isPassing)
        .until(() -> call.apply(channel(port)), Objects::nonNull);
  }

  /** A broken connection has no status of its own. */
  static boolean isPassing(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    return PASSING.contains(status.getCode()) || status.getCause() instanceof IOException;
  }

  static ClientInterceptor header(String name, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
