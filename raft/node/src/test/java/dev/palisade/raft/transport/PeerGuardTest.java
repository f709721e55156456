package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.palisade.proto.raft.Hello;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.log.SmallLog;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.runtime.FileDisk;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerGuardTest {
  private static final NodeId SELF = new NodeId(1);
  private static final long CLUSTER = 7;
  private static final byte[] JUNK = {0x0a, 0x7f, 1, 2, 3};
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          return new byte[0];
        }
      };

  @TempDir private Path directory;

  private final EventLoopGroup eventLoops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final ConcurrentLinkedQueue<Throwable> uncaught = new ConcurrentLinkedQueue<>();
  private FileDisk disk;
  private Wal wal;
  private GrpcTransport transport;
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void listen() throws Exception {
    disk = FileDisk.open(directory);
    wal = SmallLog.open(disk, CLUSTER, SELF);
    transport =
        new GrpcTransport(
            new GrpcTransport.Addresses(CLUSTER, SELF, FeatureLevel.newest(), "", Map.of()),
            wal,
            eventLoops,
            PeerSecurity.NONE,
            Jobs.withoutNode());
    server =
        NettyServerBuilder.forPort(0)
            .executor(this::run)
            .addService(transport.service(new PeerListener() {}))
            .build()
            .start();
    channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
  }

  /** What gRPC runs on its executor, and would log with a stack trace if it threw. */
  private void run(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      uncaught.add(e);
    }
  }

  @AfterEach
  void stop() throws Exception {
    channel.shutdownNow();
    server.shutdownNow();
    transport.close();
    wal.close();
    disk.close();
    eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void aFrameThatCannotBeReadEndsItsOwnCallAndNothingElse() throws Exception {
    for (MethodDescriptor<?, ?> method : PeerGrpc.getServiceDescriptor().getMethods()) {
      List<StatusRuntimeException> ends =
          IntStream.range(0, 20).mapToObj(i -> send(method, JUNK)).toList();
      assertThat(ends)
          .as(method.getFullMethodName())
          .allMatch(end -> end.getStatus().getCode() == Status.Code.INVALID_ARGUMENT);
    }

    assertThat(uncaught).isEmpty();
    assertThat(greet().get(10, TimeUnit.SECONDS).hasHello()).as("another is greeted").isTrue();
  }

  private CompletableFuture<PeerFrame> greet() {
    CompletableFuture<PeerFrame> answer = new CompletableFuture<>();
    PeerGrpc.newStub(channel)
        .replicate(
            new StreamObserver<>() {
              @Override
              public void onNext(PeerFrame frame) {
                answer.complete(frame);
              }

              @Override
              public void onError(Throwable error) {
                answer.completeExceptionally(error);
              }

              @Override
              public void onCompleted() {}
            })
        .onNext(
            PeerFrame.newBuilder()
                .setHello(
                    Hello.newBuilder()
                        .setProtocol(1)
                        .setClusterId(CLUSTER)
                        .setFrom(2)
                        .setTo(SELF.value())
                        .setAddress("127.0.0.1:9")
                        .setFeatureLevel(FeatureLevel.newest()))
                .build());
    return answer;
  }

  private StatusRuntimeException send(MethodDescriptor<?, ?> method, byte[] message) {
    MethodDescriptor<byte[], byte[]> raw =
        MethodDescriptor.<byte[], byte[]>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(method.getFullMethodName())
            .setRequestMarshaller(BYTES)
            .setResponseMarshaller(BYTES)
            .build();
    return catchThrowableOfType(
        StatusRuntimeException.class,
        () ->
            ClientCalls.blockingUnaryCall(
                channel,
                raw,
                CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
                message));
  }
}
