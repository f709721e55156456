package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import dev.palisade.proto.raft.BootstrapGrpc;
import dev.palisade.proto.raft.BootstrapRequest;
import dev.palisade.proto.raft.ExchangeReply;
import dev.palisade.proto.raft.NodeDescription;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.proto.raft.PeerGrpc;
import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.log.format.MembershipCodec;
import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.raft.replica.bootstrap.Sender;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The port for peers and the connections to them, while this node has no ids. Addresses are {@code
 * HOST:PORT}. Thread-safe.
 */
public final class BootstrapPort implements AutoCloseable {
  private static final int MOST_MESSAGE_BYTES = 2 << 20;
  private static final int MOST_CALLS_OF_A_CONNECTION = 4;

  private static final long DESCRIBE_SECONDS = 5;
  private static final long EXCHANGE_SECONDS = 10;

  private record Target(String peer, PeerScheme scheme) {}

  private final String own;
  private final PeerSecurity security;
  private final EventLoopGroup eventLoops;
  private final Service service;
  private final PeerPorts server;
  private final BootstrapSchemes schemes;

  /** An exchange may read files. */
  private final ExecutorService handlers =
      Executors.newFixedThreadPool(2, Thread.ofPlatform().daemon().name("bootstrap").factory());

  private final Map<Target, ManagedChannel> channels = new ConcurrentHashMap<>();
  private volatile @Nullable BiFunction<String, byte[], byte[]> exchange;
  private volatile Consumer<String> callers = _ -> {};
  private volatile boolean wasDialled;
  private volatile @Nullable Applicant applicant;
  private volatile Runnable silences = () -> {};

  /**
   * Starts to listen.
   *
   * @param own where peers reach this node
   * @param hasData whether this node will bring data into its cluster
   * @param eventLoops the caller ends them, after this port
   */
  public BootstrapPort(
      List<InetSocketAddress> listen,
      String own,
      boolean hasData,
      PeerSecurity security,
      EventLoopGroup eventLoops)
      throws IOException {
    this.own = own;
    this.security = security;
    this.eventLoops = eventLoops;
    service = new Service(hasData);
    schemes = new BootstrapSchemes(own, security.rules());
    server = security.listeningOn(listen, () -> wasDialled = true, this::buildServer);
    server.start();
  }

  private Server buildServer(NettyServerBuilder port) {
    return port.bossEventLoopGroup(eventLoops)
        .workerEventLoopGroup(eventLoops)
        .executor(handlers)
        .maxInboundMessageSize(MOST_MESSAGE_BYTES)
        .maxConcurrentCallsPerConnection(MOST_CALLS_OF_A_CONNECTION)
        .addService(service.guarded())
        .addService(PeerGuard.around(new Greetings()))
        .build();
  }

  /** Notes the schemes of these peer URLs; call it before their members are asked. */
  public void expect(Collection<String> peerUrls) {
    schemes.list(peerUrls);
  }

  /** The same for all URLs of these members. */
  public void expect(Membership members) {
    for (MemberAddress member : members.addresses().values()) {
      MemberProfile profile = member.profile();
      if (profile != null) {
        expect(profile.peerUrls());
      }
    }
  }

  /** The scheme of a peer's URL. */
  public PeerScheme schemeOf(String peer) {
    return schemes.listed(peer);
  }

  /**
   * Sets what peers learn when they {@link #ask}.
   *
   * @param member this node in its list of members
   */
  public void describeAs(PeerState state, @Nullable MemberAddress member) {
    Answer answer = new Answer(state, Sender.of(own, member, null));
    service.describeAs(() -> answer);
  }

  /** Sets what goes with each question; null for nothing. */
  public void applyAs(@Nullable Applicant now) {
    applicant = now;
  }

  /** The listener gets the address of each node that calls this one; it must not block. */
  public void onCall(Consumer<String> listener) {
    callers = listener;
  }

  /** Whether anybody has connected, even if no call has followed. */
  public boolean wasDialled() {
    return wasDialled;
  }

  /** The listener runs after each call that a peer has not answered. */
  public void onSilence(Runnable listener) {
    silences = listener;
  }

  /**
   * Answers each {@link #call} of a peer from now on. The handler gets the caller's address too.
   */
  public void serve(BiFunction<String, byte[], byte[]> handler) {
    exchange = handler;
  }

  /** Asks whichever node has this address for its state, and waits some seconds at most. */
  public Answer ask(String peer) throws IOException {
    Answer answer = send(peer, DESCRIBE_SECONDS, this::describe);
    if (answer.state() instanceof PeerState.Running running) {
      expect(running.members());
    }
    return answer;
  }

  /** Drops the connection to this address, so that the next call resolves its name again. */
  public void disconnect(String peer) {
    for (PeerScheme scheme : PeerScheme.values()) {
      disconnect(new Target(peer, scheme));
    }
  }

  /** Calls the handler of a peer, and waits some seconds at most. Each side may send 2 MiB. */
  public byte[] call(String peer, byte[] payload) throws IOException {
    BootstrapRequest request = request().setPayload(ByteString.copyFrom(payload)).build();
    return send(peer, EXCHANGE_SECONDS, stub -> stub.exchange(request).getPayload().toByteArray());
  }

  @Override
  public void close() {
    server.shutdownNow();
    channels.values().forEach(ManagedChannel::shutdownNow);
    try {
      server.awaitTermination(EXCHANGE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    handlers.shutdown();
  }

  private void disconnect(Target target) {
    ManagedChannel channel = channels.remove(target);
    if (channel != null) {
      channel.shutdown();
    }
  }

  private Answer describe(BootstrapGrpc.BootstrapBlockingStub stub) {
    return BootstrapCodec.decode(stub.describe(request().build()));
  }

  private BootstrapRequest.Builder request() {
    BootstrapRequest.Builder request = BootstrapRequest.newBuilder().setAddress(own);
    if (applicant instanceof Applicant(var nonce, var address)) {
      request
          .setTicket(nonce)
          .setApplicant(ByteString.copyFrom(MembershipCodec.encodeAddress(address)));
    }
    return request;
  }

  private <T> T send(
      String peer, long seconds, Function<BootstrapGrpc.BootstrapBlockingStub, T> call)
      throws IOException {
    PeerScheme scheme = schemes.choose(peer);
    if (scheme == null) {
      silences.run();
      throw new IOException("it " + schemes.advice(peer));
    }
    try {
      return attempt(new Target(peer, scheme), seconds, call);
    } catch (IOException e) {
      PeerScheme other = schemes.choose(peer);
      if (other == null || other == scheme) {
        throw e;
      }
      return attempt(new Target(peer, other), seconds, call);
    }
  }

  private <T> T attempt(
      Target target, long seconds, Function<BootstrapGrpc.BootstrapBlockingStub, T> call)
      throws IOException {
    try {
      return call.apply(
          BootstrapGrpc.newBlockingStub(channels.computeIfAbsent(target, this::dial))
              .withDeadlineAfter(seconds, TimeUnit.SECONDS));
    } catch (StatusRuntimeException | IllegalArgumentException e) {
      // The next call gets a new connection at once; gRPC would wait longer after each failure.
      disconnect(target);
      silences.run();
      PortAnswer answer = PortAnswer.of(e);
      schemes.saw(target.peer(), answer.suggests(target.scheme()));
      String advice = schemes.advice(target.peer());
      if (answer == PortAnswer.PLAIN_TEXT
          && advice != null
          && schemes.choose(target.peer()) == target.scheme()) {
        throw new IOException("it " + advice, e);
      }
      boolean isLate = Status.fromThrowable(e).getCode() == Status.Code.DEADLINE_EXCEEDED;
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new IOException(
          isLate
              ? "timed out after " + seconds + " s"
              : Objects.toString(cause.getMessage(), cause.toString()),
          cause);
    }
  }

  private ManagedChannel dial(Target target) {
    Endpoint endpoint = Endpoint.parse(target.peer());
    return security
        .dialling(target.scheme(), NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()))
        .eventLoopGroup(eventLoops)
        .channelType(NioSocketChannel.class)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, PeerChannels.CONNECT_TIMEOUT_MILLIS)
        .maxInboundMessageSize(MOST_MESSAGE_BYTES)
        .disableRetry()
        .build();
  }

  /**
   * Notes the caller if its certificate covers the address that it claims, and says whether it
   * does.
   */
  private boolean noteCaller(String address) {
    boolean isCertified =
        Endpoint.defectOf(address) == null
            && security.speaksFor(PeerGuard.SESSION.get(), Endpoint.parse(address).host());
    if (isCertified) {
      callers.accept(address);
    }
    return isCertified;
  }

  private final class Service extends BootstrapService {
    Service(boolean hasData) {
      super(new Answer(new PeerState.Preparing(hasData), Sender.of(own, null, null)));
    }

    @Override
    public void describe(BootstrapRequest request, StreamObserver<NodeDescription> reply) {
      noteCaller(request.getAddress());
      super.describe(request, reply);
    }

    @Override
    public void exchange(BootstrapRequest request, StreamObserver<ExchangeReply> reply) {
      BiFunction<String, byte[], byte[]> handler = exchange;
      if (!noteCaller(request.getAddress())) {
        reply.onError(
            Status.PERMISSION_DENIED
                .withDescription("the caller's certificate does not cover the host of its peer URL")
                .asRuntimeException());
      } else if (handler == null) {
        super.exchange(request, reply);
      } else {
        byte[] answer = handler.apply(request.getAddress(), request.getPayload().toByteArray());
        reply.onNext(ExchangeReply.newBuilder().setPayload(ByteString.copyFrom(answer)).build());
        reply.onCompleted();
      }
    }
  }

  /** Turns the links of running nodes away, but learns from their greetings who they are. */
  private final class Greetings extends PeerGrpc.PeerImplBase {
    @Override
    public StreamObserver<PeerFrame> replicate(StreamObserver<PeerFrame> answers) {
      return heartbeat(answers);
    }

    @Override
    public StreamObserver<PeerFrame> heartbeat(StreamObserver<PeerFrame> answers) {
      return new StreamObserver<>() {
        private boolean isClosed;

        @Override
        public void onNext(PeerFrame frame) {
          String caller = frame.getHello().getAddress();
          if (noteCaller(caller)) {
            schemes.greeted(caller, PeerScheme.ofCaller(frame.getHello()));
          }
          onCompleted();
        }

        @Override
        public void onError(Throwable error) {
          isClosed = true;
        }

        @Override
        public void onCompleted() {
          if (!isClosed) {
            isClosed = true;
            answers.onError(
                Status.UNAVAILABLE.withDescription("this node has no id yet").asRuntimeException());
          }
        }
      };
    }
  }
}
