package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.etcd.EtcdRequests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.etcd.EtcdAnswers;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.LockRequest;
import dev.palisade.proto.etcd.LockResponse;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.Channel;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Calls to a real etcd port that several tests make. */
final class EtcdCalls {
  private EtcdCalls() {}

  /** Takes the answers of one call. */
  static <Q, A> EtcdAnswers<Q, A> answers() {
    return new EtcdAnswers<>(
        condition ->
            Awaitility.await("an answer")
                .atMost(Duration.ofMinutes(1))
                .until(condition::getAsBoolean));
  }

  static long grant(Channel channel, long lease) {
    return LeaseGrpc.newBlockingStub(channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build())
        .getID();
  }

  static EtcdAnswers<LockRequest, LockResponse> lock(Channel channel, String name, long lease) {
    EtcdAnswers<LockRequest, LockResponse> answers = answers();
    LockGrpc.newStub(channel)
        .lock(LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build(), answers);
    return answers;
  }

  /** All keys that begin with this name and a slash. */
  static WatchCreateRequest.Builder prefix(String name) {
    return WatchCreateRequest.newBuilder().setKey(bytes(name + "/")).setRangeEnd(bytes(name + "0"));
  }

  /** A stream on which the node has created this watch. */
  static EtcdAnswers<WatchRequest, WatchResponse> watch(
      Channel channel, WatchCreateRequest.Builder watch) {
    EtcdAnswers<WatchRequest, WatchResponse> stream = answers();
    var _ = WatchGrpc.newStub(channel).watch(stream);
    create(stream, watch);
    return stream;
  }

  static void create(
      EtcdAnswers<WatchRequest, WatchResponse> stream, WatchCreateRequest.Builder watch) {
    stream.send(WatchRequest.newBuilder().setCreateRequest(watch).build());
    assertThat(stream.next())
        .returns(true, WatchResponse::getCreated)
        .returns(false, WatchResponse::getCanceled);
  }
}
