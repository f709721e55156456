package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.core.Heartbeats;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.log.SmallLog;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.runtime.FileDisk;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a link reconnects, and when it keeps its connection. */
class PeerLinkTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);
  private static final long CLUSTER = 7;
  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

  @TempDir Path directory;
  private final Jobs jobs = Jobs.withoutNode();
  private final CatchUpReads catchUp = new CatchUpReads(jobs);
  private final Worker timer = jobs.start(GrpcTransport.LINKS);
  private SwallowingPeer peer;
  private FileDisk disk;
  private Wal wal;

  @BeforeEach
  void start() throws Exception {
    peer = SwallowingPeer.of(CLUSTER, PEER, SELF);
    disk = FileDisk.open(directory);
    wal = SmallLog.open(disk, CLUSTER, SELF);
  }

  @AfterEach
  void stop() throws Exception {
    jobs.close();
    peer.close();
    wal.close();
    disk.close();
  }

  @Test
  void aConnectionThatIsYoungerThanTheSilenceStays() {
    PeerLink link = link(channel());
    link.connect();
    awaitHeartbeats(link, 1);
    int streams = peer.heartbeatStreams();

    link.reset(HOUR_NANOS, "silent");
    int before = peer.heartbeats();
    awaitHeartbeats(link, before + 1);
    assertThat(peer.heartbeatStreams()).isEqualTo(streams);

    patiently("the reset").until(() -> link.reset(0, "silent"));
    patiently("another connection").until(() -> peer.heartbeatStreams() > streams);
    link.close();
  }

  @Test
  @Tag("long")
  void aConnectionServesFourTimesAsLongAsItTookToOpen() {
    Duration opening = Duration.ofMillis(400);
    peer.beforeGreeting =
        () -> Uninterruptibles.sleepUninterruptibly(opening.toMillis(), TimeUnit.MILLISECONDS);
    PeerLink link = link(channel());
    long begun = System.nanoTime();
    link.connect();

    patiently("the reset").until(() -> link.reset(0, "silent"));

    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(opening.multipliedBy(5));
    link.close();
  }

  @Test
  void forwardedCallsGetTwiceTheTimeAfterEachReset() {
    PeerLink link = link(channel());
    CallLink calls = new CallLink(link);
    link.connect();
    long second = TimeUnit.SECONDS.toNanos(1);
    for (long patience : List.of(5 * second, 10 * second, 20 * second)) {
      patiently("a connection").until(link::hasRepaidOpening);
      long errors = link.errors().count();
      long asked = 2 * patience;
      calls.send(ByteString.copyFromUtf8("a large call"));
      calls.check(asked);

      calls.check(asked + patience);
      assertThat(link.errors().count()).isEqualTo(errors);
      calls.check(asked + patience + 1);
      assertThat(link.errors().count()).isGreaterThan(errors);
    }
    link.close();
  }

  @Test
  void aLinkWhoseBeginningThrowsIsBegunAgain() {
    AtomicInteger begun = new AtomicInteger();
    PeerLink link = link(new ThrowingOnce(channel(), begun));
    link.connect();
    awaitHeartbeats(link, 1);
    assertThat(begun).hasValueGreaterThan(1);
    link.close();
  }

  @Test
  void aLinkWithoutMemoryToSendIsBegunAgainAndItsSenderGoesOn() {
    AtomicInteger sent = new AtomicInteger();
    ManagedChannel channel =
        ManagedChannelBuilder.forAddress("127.0.0.1", peer.address().getPort())
            .usePlaintext()
            .directExecutor()
            .intercept(withoutMemoryFor(2, sent)) // The first message is the greeting.
            .build();
    PeerLink link = link(channel);
    link.connect();
    awaitHeartbeats(link, 1);
    assertThat(sent).hasValueGreaterThan(2);
    link.close();
  }

  @Test
  void aPeerThatReadsNothingHasALimitedNumberOfMessagesWaitingForIt() {
    AtomicBoolean reads = new AtomicBoolean(true);
    PeerLink link =
        link(
            ManagedChannelBuilder.forAddress("127.0.0.1", peer.address().getPort())
                .usePlaintext()
                .directExecutor()
                .intercept(readyWhile(reads))
                .build());
    link.connect();
    awaitHeartbeats(link, 1);
    patiently("an empty queue").until(() -> link.waiting() == 0);
    long dropped = link.dropped();

    reads.set(false);
    for (int i = 0; i < PeerLink.MAX_WAITING + 100; i++) {
      link.send(Heartbeats.of(1, 0, 1));
    }
    assertThat(link.waiting()).isEqualTo(PeerLink.MAX_WAITING);
    assertThat(link.dropped()).isEqualTo(dropped + 100);
    link.close();
  }

  private static ClientInterceptor readyWhile(AtomicBoolean isReady) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public boolean isReady() {
            return isReady.get() && super.isReady();
          }
        };
      }
    };
  }

  private static ClientInterceptor withoutMemoryFor(int number, AtomicInteger sent) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void sendMessage(Q message) {
            if (sent.incrementAndGet() == number) {
              cancel("no memory", null); // As gRPC does before it throws.
              throw new OutOfMemoryError("direct");
            }
            super.sendMessage(message);
          }
        };
      }
    };
  }

  /** An earlier failure must not hide that the next attempt hangs. */
  @Test
  void aConnectionThatHangsAfterOneThatBrokeIsReplaced() throws Exception {
    List<Socket> accepted = new CopyOnWriteArrayList<>();
    try (ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread accepting = Thread.ofVirtual().start(() -> closeTheFirst(socket, accepted));
      PeerLink link = link(channel(socket.getLocalPort()));
      link.connect();
      patiently("a third connection").until(() -> accepted.size() >= 3);
      link.close();
      socket.close();
      accepting.join();
    } finally {
      for (Socket each : accepted) {
        each.close();
      }
    }
  }

  /** All other connections stay silent. */
  private static void closeTheFirst(ServerSocket socket, List<Socket> accepted) {
    try {
      while (true) {
        Socket next = socket.accept();
        if (accepted.isEmpty()) {
          next.close();
        }
        accepted.add(next);
      }
    } catch (IOException closed) {
      // This is how the link ends.
    }
  }

  @Test
  @Tag("long")
  void itsStateSaysSinceWhenThereIsALinkOrWhyThereIsNone() {
    PeerLink link = link(channel());
    assertThat(link.state()).matches("no link for \\d+ ms");
    link.connect();
    awaitHeartbeats(link, 1);
    assertThat(link.state()).matches("linked for \\d+ ms, 0 waiting");

    peer.close();
    patiently("the end of the link")
        .untilAsserted(() -> assertThat(link.state()).matches("no link for \\d+ ms \\([^()]+\\)"));
    link.close();
  }

  private void awaitHeartbeats(PeerLink link, int count) {
    patiently("heartbeats at the peer")
        .until(
            () -> {
              link.send(Heartbeats.of(1, 0, 1));
              return peer.heartbeats() >= count;
            });
  }

  private static ConditionFactory patiently(String what) {
    return Awaitility.await(what).atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(5));
  }

  private PeerLink link(ManagedChannel channel) {
    LinkIdentity identity =
        new LinkIdentity(
            CLUSTER,
            SELF,
            "",
            PeerScheme.HTTP,
            FeatureLevel.BASELINE,
            () -> Roster.UNKNOWN_FOLDER,
            1);
    PeerLink.Shared shared = new PeerLink.Shared(identity, wal, timer, catchUp, _ -> {}, 2_000);
    return new PeerLink(PEER, PeerLink.Kind.HEARTBEAT, channel, shared);
  }

  private ManagedChannel channel() {
    return channel(peer.address().getPort());
  }

  private static ManagedChannel channel(int port) {
    return ManagedChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .directExecutor()
        .build();
  }

  /** A channel on which the first call cannot even begin. */
  private static final class ThrowingOnce extends ManagedChannel {
    private final ManagedChannel channel;
    private final AtomicInteger calls;

    ThrowingOnce(ManagedChannel channel, AtomicInteger calls) {
      this.channel = channel;
      this.calls = calls;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      if (calls.incrementAndGet() == 1) {
        throw new IllegalStateException("not now");
      }
      return channel.newCall(method, options);
    }

    @Override
    public String authority() {
      return channel.authority();
    }

    @Override
    public ManagedChannel shutdown() {
      channel.shutdown();
      return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
      channel.shutdownNow();
      return this;
    }

    @Override
    public boolean isShutdown() {
      return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
      return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
      return channel.awaitTermination(timeout, unit);
    }
  }
}
