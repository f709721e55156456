package dev.palisade.kv.server.etcd;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.raft.jobs.EventLoops;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A gRPC server and its client within this process. It has no socket, and stores nothing. */
final class PracticePort implements AutoCloseable {
  private static final PutRequest PUT =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("key"))
          .setValue(ByteString.copyFrom(new byte[1_024]))
          .build();

  /** One for each side: on the same thread, an answer would arrive in the middle of a write. */
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          2, new DefaultThreadFactory("practice", true), LocalIoHandler.newFactory());

  private final Server server;
  private final NettyChannelBuilder client;

  PracticePort(@Nullable SslContext tls) throws IOException {
    EventLoopGroup loop = loops.next();
    LocalAddress address = new LocalAddress(PracticePort.class);
    NettyServerBuilder port =
        NettyServerBuilder.forAddress(address)
            .channelType(LocalServerChannel.class)
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .bossEventLoopGroup(loop)
            .workerEventLoopGroup(loop)
            .directExecutor()
            .addService(new Nothing());
    client =
        NettyChannelBuilder.forAddress(address)
            .channelType(LocalChannel.class, LocalAddress.class)
            .eventLoopGroup(loops.next())
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .overrideAuthority("localhost")
            .directExecutor()
            .disableRetry();
    if (tls == null) {
      client.usePlaintext();
    } else {
      port.sslContext(tls);
      // No other program can be at this address.
      client.sslContext(
          GrpcSslContexts.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE).build());
    }
    server = port.build().start();
  }

  void connectAndCall(int calls) throws IOException, InterruptedException {
    ManagedChannel channel = client.build();
    try {
      for (int i = 0; i < calls; i++) {
        KVGrpc.newFutureStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES).put(PUT).get();
      }
    } catch (ExecutionException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
    EventLoops.end(loops);
  }

  private static final class Nothing extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
      answer.onNext(
          PutResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(1)).build());
      answer.onCompleted();
    }
  }
}
