package dev.palisade.harness.internal.palisade;

import com.google.protobuf.ByteString;
import dev.palisade.harness.net.Address;
import dev.palisade.proto.kv.KeepAliveRequest;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.OpenSessionRequest;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.SessionsGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.MetadataUtils;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * A session as a simple client leaves it after a burst: it has its answers, but would acknowledge
 * them only with its next mutation. It stays with one node. Thread-safe.
 */
final class UnacknowledgedSession {
  static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Metadata.Key<Once> ONCE = ProtoUtils.keyForProto(Once.getDefaultInstance());

  private final ManagedChannel channel;
  private final long session;

  private UnacknowledgedSession(ManagedChannel channel, long session) {
    this.channel = channel;
    this.session = session;
  }

  /**
   * Opens a session, and puts a key this many times at once.
   *
   * @throws ExecutionException if a call fails
   */
  static UnacknowledgedSession afterBurst(Address leader, String key, int puts)
      throws InterruptedException, ExecutionException {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new InetSocketAddress(leader.host(), leader.port()))
            .usePlaintext()
            .build();
    OpenSessionRequest open =
        OpenSessionRequest.newBuilder().setTtlMillis(Population.SESSION_TTL.toMillis()).build();
    try {
      long session = sessions(channel).open(open).get().getSession();
      UnacknowledgedSession opened = new UnacknowledgedSession(channel, session);
      opened.burst(key, puts);
      return opened;
    } catch (InterruptedException | ExecutionException e) {
      channel.shutdownNow();
      throw e;
    }
  }

  private void burst(String key, int puts) throws InterruptedException, ExecutionException {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    List<Future<PutResponse>> answers = new ArrayList<>();
    for (int sequence = 1; sequence <= puts; sequence++) {
      Metadata once = new Metadata();
      once.put(ONCE, Once.newBuilder().setSession(session).setSequence(sequence).build());
      answers.add(
          KvGrpc.newFutureStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(once))
              .withDeadlineAfter(TIMEOUT)
              .put(put));
    }
    for (Future<PutResponse> answer : answers) {
      answer.get();
    }
  }

  /** Keeps the session alive, if it still exists and the node still leads. */
  void keepAlive() {
    var _ = sessions(channel).keepAlive(KeepAliveRequest.newBuilder().setSession(session).build());
  }

  /** Ends the connection, but not the session. */
  void vanish() {
    channel.shutdownNow();
  }

  private static SessionsGrpc.SessionsFutureStub sessions(ManagedChannel channel) {
    return SessionsGrpc.newFutureStub(channel).withDeadlineAfter(TIMEOUT);
  }
}
