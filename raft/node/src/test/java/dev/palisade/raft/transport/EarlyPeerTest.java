package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.log.SmallLog;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.log.format.EntryBatch;
import dev.palisade.raft.runtime.FileDisk;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node exchanges no messages with a peer whose program is from before 0.1.0. */
@Timeout(120)
class EarlyPeerTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);
  private static final long CLUSTER = 7;
  private static final Beat BEAT =
      new Beat(1, 1, 1, 1, null, new TreeMap<>(), List.of(), List.of());

  @TempDir Path directory;
  private final EventLoopGroup eventLoops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Queue<Message> received = new ConcurrentLinkedQueue<>();
  private FileDisk disk;
  private Wal wal;
  private SwallowingPeer peer;
  private GrpcTransport transport;
  private Server server;
  private ManagedChannel fromPeer;

  @BeforeEach
  void start() throws Exception {
    disk = FileDisk.open(directory);
    wal = SmallLog.open(disk, CLUSTER, SELF);
    peer = SwallowingPeer.of(CLUSTER, PEER, SELF);
    transport =
        new GrpcTransport(
            new GrpcTransport.Addresses(CLUSTER, SELF, 1, "", Map.of(PEER, peer.address())),
            wal,
            eventLoops,
            PeerSecurity.NONE,
            Jobs.withoutNode());
    PeerListener listener =
        new PeerListener() {
          @Override
          public void received(NodeId from, Message message, EntryBatch entries) {
            received.add(message);
          }
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(transport.service(listener))
            .build()
            .start();
    fromPeer = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    transport.connect();
  }

  @AfterEach
  void stop() throws Exception {
    fromPeer.shutdownNow();
    server.shutdownNow();
    transport.close();
    peer.close();
    wal.close();
    disk.close();
    eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void itsStreamsAreRefusedWithTheReason() throws Exception {
    StreamOfPeer earlier = new StreamOfPeer();
    earlier.greeted.get();
    findOutThatItIsEarly();

    earlier.frames.onNext(MessageCodec.encode(new Message.TimeoutNow(1), EntryBatch.none(1)));

    for (StreamOfPeer stream : List.of(earlier, new StreamOfPeer())) {
      Status refusal = stream.ended.get();
      assertThat(refusal.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
      assertThat(refusal.getDescription())
          .contains("n2 runs a program from before 0.1.0", "upgrade");
    }
    assertThat(received).isEmpty();
  }

  @Test
  @Tag("long")
  void itGetsNoMessageUntilItRunsALaterProgram() throws Exception {
    findOutThatItIsEarly();
    int streams = peer.heartbeatStreams();
    repeatUntil(
        "it has closed more streams",
        () -> {
          transport.send(PEER, new Message.Heartbeat(1, 0, 1));
          transport.beat(PEER, BEAT);
          return peer.heartbeatStreams() > streams + 3;
        });
    assertThat(peer.heartbeats()).isZero();

    peer.knowsBeats = true;

    repeatUntil(
        "heartbeats reach it",
        () -> {
          transport.send(PEER, new Message.Heartbeat(1, 0, 1));
          transport.beat(PEER, BEAT);
          return peer.heartbeats() > 0;
        });
    new StreamOfPeer().greeted.get();
  }

  private void findOutThatItIsEarly() {
    peer.knowsBeats = false;
    repeatUntil(
        "it is refused",
        () -> {
          transport.beat(PEER, BEAT);
          return transport.isEarly(PEER);
        });
  }

  private static void repeatUntil(String what, Callable<Boolean> step) {
    await(what).atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(50)).until(step);
  }

  /** A stream that the peer opens to this node. */
  private final class StreamOfPeer implements StreamObserver<PeerFrame> {
    final CompletableFuture<PeerFrame> greeted = new CompletableFuture<>();
    final CompletableFuture<Status> ended = new CompletableFuture<>();
    final StreamObserver<PeerFrame> frames = PeerGrpc.newStub(fromPeer).replicate(this);

    StreamOfPeer() {
      frames.onNext(
          new LinkIdentity(CLUSTER, PEER, "", PeerScheme.HTTP, 1, () -> Roster.UNKNOWN_FOLDER, 1)
              .helloTo(SELF.value()));
    }

    @Override
    public void onNext(PeerFrame frame) {
      greeted.complete(frame);
    }

    @Override
    public void onError(Throwable error) {
      greeted.completeExceptionally(error);
      ended.complete(Status.fromThrowable(error));
    }

    @Override
    public void onCompleted() {
      ended.complete(Status.OK);
    }
  }
}
