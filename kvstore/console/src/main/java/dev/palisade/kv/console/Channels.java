package dev.palisade.kv.console;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Connections to the members of the cluster. Thread-safe. */
final class Channels implements AutoCloseable {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private final Function<String, ManagedChannel> connect;
  private final Map<String, ManagedChannel> open = new TreeMap<>();
  private final String login;
  private boolean isClosed;
  private String leader;
  private boolean isLeaderKnown;

  /**
   * @param first the endpoint of the member to ask while no leader is known
   * @param login the header {@code authorization} of each call; empty to call as this node
   */
  Channels(String first, Function<String, ManagedChannel> connect, String login) {
    this.leader = first;
    this.connect = connect;
    this.login = login;
  }

  synchronized Channel to(String endpoint) {
    if (isClosed) {
      throw new IllegalStateException("the console is closed");
    }
    Channel channel = open.computeIfAbsent(endpoint, connect);
    return login.isEmpty() ? channel : ClientInterceptors.intercept(channel, as(login));
  }

  /** Makes calls on behalf of the user with this login. */
  static ClientInterceptor as(String login) {
    Metadata headers = new Metadata();
    headers.put(AUTHORIZATION, login);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** The member that led when it was last asked. */
  synchronized Channel toLeader() {
    return to(leader);
  }

  synchronized boolean isLeaderKnown() {
    return isLeaderKnown;
  }

  synchronized void leads(String endpoint) {
    leader = endpoint;
    isLeaderKnown = true;
  }

  /** Tries again at once to reach a member that was away. */
  synchronized void hurry(String endpoint) {
    ManagedChannel channel = open.get(endpoint);
    if (channel != null) {
      channel.resetConnectBackoff();
    }
  }

  /** Closes the connections to all others. */
  synchronized void keep(Set<String> endpoints) {
    open.entrySet()
        .removeIf(
            each -> {
              boolean isGone = !endpoints.contains(each.getKey());
              if (isGone) {
                each.getValue().shutdownNow();
              }
              return isGone;
            });
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    open.values().forEach(ManagedChannel::shutdownNow);
    open.clear();
  }
}
