package dev.palisade.raft.transport;

import dev.palisade.internal.tls.ExpectedPeer;
import dev.palisade.raft.NodeId;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the connections to peers. */
record PeerChannels(PeerSecurity security, EventLoopGroup eventLoops) {
  /** Long enough for TCP to repeat a lost first packet. */
  static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  /** A channel that connects with its first call. */
  ManagedChannel to(
      NodeId node,
      Supplier<@Nullable String> name,
      InetSocketAddress address,
      PeerScheme scheme,
      PeerTraffic traffic) {
    return security
        .dialling(
            () -> new ExpectedPeer(node.value(), name.get(), address.getHostString()),
            scheme,
            NettyChannelBuilder.forAddress(address.getHostString(), address.getPort()))
        .directExecutor()
        .intercept(traffic)
        .eventLoopGroup(eventLoops)
        .channelType(NioSocketChannel.class)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
        .maxInboundMessageSize(GrpcTransport.MAX_FRAME_BYTES)
        .disableRetry()
        .build();
  }
}
