package dev.palisade.kv.etcd.lease;

import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseKeepAliveResponse;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RenewLeasesRequest;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream of renewals. Those that arrive while an operation runs share the next one, and all are
 * answered in their order. A client that does not read its answers is not read either. Only for the
 * thread that serves clients.
 *
 * <p>A time to live of 0 makes a client give up its locks. So only the leader's word that a lease
 * has ended, or that the caller may not renew it, is answered that way; any failure ends the
 * stream, and the client opens another.
 */
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
  /** How often a renewal is sent whose outcome a change of leader has left unknown. */
  private static final int MOST_ATTEMPTS = 3;

  /** How long a renewal waits for the operation before it, until it is also sent ahead. */
  private static final long PATIENCE_MILLIS = 250;

  private final EtcdNode node;
  private final ServerCallStreamObserver<LeaseKeepAliveResponse> client;
  private final EtcdCall<LeaseKeepAliveResponse> call;
  private final List<Long> waiting = new ArrayList<>();

  /** How many of those were sent ahead. */
  private int sentAhead;

  private Scheduler.@Nullable Timer sendingAhead;
  private boolean isRenewing;
  private boolean hasLastRequest;

  private KeepAliveStream(EtcdNode node, StreamObserver<LeaseKeepAliveResponse> observer) {
    this.node = node;
    client = (ServerCallStreamObserver<LeaseKeepAliveResponse>) observer;
    call = new EtcdCall<>(node, observer);
  }

  static KeepAliveStream open(EtcdNode node, StreamObserver<LeaseKeepAliveResponse> observer) {
    KeepAliveStream stream = new KeepAliveStream(node, observer);
    stream.begin();
    return stream;
  }

  private void begin() {
    client.disableAutoRequest();
    if (call.caller().needsLeader() && node.lacksQuorum()) {
      call.fail(EtcdErrors.noLeader());
      return;
    }
    call.outlastElections();
    call.whenOver(this::stopSendingAhead);
    client.setOnReadyHandler(this::advance);
    client.request(Limits.LEASES_AT_ONCE);
  }

  @Override
  public void onNext(LeaseKeepAliveRequest request) {
    waiting.add(request.getID());
    if (isRenewing && sendingAhead == null) {
      sendingAhead =
          node.clients().schedule(this::sendAhead, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
    advance();
  }

  /** The answers keep their order, but no lease may end because another one's renewal is slow. */
  private void sendAhead() {
    sendingAhead = null;
    RenewLeasesRequest.Builder renewal =
        RenewLeasesRequest.newBuilder()
            .addAllLeases(waiting.subList(sentAhead, waiting.size()))
            .setWithTtl(true);
    sentAhead = waiting.size();
    node.runDetached(call.caller(), Operation.newBuilder().setRenewLeases(renewal), _ -> {});
  }

  private void stopSendingAhead() {
    if (sendingAhead != null) {
      sendingAhead.cancel();
      sendingAhead = null;
    }
    sentAhead = 0;
  }

  @Override
  public void onCompleted() {
    hasLastRequest = true;
    advance();
  }

  /** The call frees what it holds by itself. */
  @Override
  public void onError(Throwable cancelled) {}

  private void advance() {
    if (isRenewing) {
      return;
    }
    if (waiting.isEmpty() && hasLastRequest) {
      call.complete();
    } else if (client.isReady()) {
      call.release(); // The client has taken the answers, so an idle stream holds nothing.
      if (!waiting.isEmpty()) {
        List<Long> leases = List.copyOf(waiting);
        waiting.clear();
        stopSendingAhead();
        isRenewing = true;
        renew(leases, 1, () -> renewed(leases.size()));
      }
    }
  }

  private void renew(List<Long> leases, int attempt, Runnable then) {
    RenewLeasesRequest.Builder renewal =
        RenewLeasesRequest.newBuilder().addAllLeases(leases).setWithTtl(true);
    call.attempt(
        Operation.newBuilder().setRenewLeases(renewal),
        result -> {
          Error error = result.getError();
          if (!result.hasError()) {
            answer(leases, result.getRenewLeases().getTtlMillisList(), then);
          } else if (error.getCode() == ErrorCode.NOT_ALLOWED && !leases.isEmpty()) {
            narrowDown(leases, then);
          } else if (error.getOutcome() == Error.Outcome.UNKNOWN && attempt < MOST_ATTEMPTS) {
            renew(leases, attempt + 1, then);
          } else {
            call.fail(error);
          }
        });
  }

  /**
   * One lease of another user makes the edge refuse all, so each half is tried alone. If even a
   * renewal of no lease is refused, the caller has no right to leases, and the stream ends.
   */
  private void narrowDown(List<Long> leases, Runnable then) {
    int half = leases.size() / 2;
    List<Long> rest = leases.subList(half, leases.size());
    Runnable next = half == 0 ? () -> answer(rest, List.of(0L), then) : () -> renew(rest, 1, then);
    renew(leases.subList(0, half), 1, next);
  }

  private void answer(List<Long> leases, List<Long> ttlMillis, Runnable then) {
    ResponseHeader header = node.header();
    for (int i = 0; i < leases.size(); i++) {
      client.onNext(
          LeaseKeepAliveResponse.newBuilder()
              .setHeader(header)
              .setID(leases.get(i))
              .setTTL(EtcdLeases.secondsOf(ttlMillis.get(i)))
              .build());
    }
    then.run();
  }

  private void renewed(int count) {
    client.request(count);
    isRenewing = false;
    advance();
  }
}
