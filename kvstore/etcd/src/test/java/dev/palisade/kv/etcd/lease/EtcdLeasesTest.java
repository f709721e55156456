package dev.palisade.kv.etcd.lease;

import static dev.palisade.kv.etcd.EtcdRequests.bytes;
import static dev.palisade.kv.etcd.EtcdRequests.errorOf;
import static dev.palisade.kv.etcd.EtcdRequests.get;
import static dev.palisade.kv.etcd.EtcdRequests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.etcd.OneEtcdNode;
import dev.palisade.kv.etcd.TestUsers;
import dev.palisade.proto.etcd.AuthEnableRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrantResponse;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseKeepAliveResponse;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.LeaseLeasesResponse;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LeaseStatus;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.LeaseTimeToLiveResponse;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EtcdLeasesTest {
  private static final String NOT_FOUND = "NOT_FOUND etcdserver: requested lease not found";

  private final OneEtcdNode node = new OneEtcdNode();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(node.channel());
  private final LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(node.channel());

  @Test
  void aLeaseOfAChosenIdKeepsItsKeysUntilItIsRevoked() {
    for (long id : new long[] {1, -7, Long.MAX_VALUE}) {
      grant(id, 600);
      kv.put(put("chosen", "").setLease(id).build());
      assertThat(errorOf(() -> grant(id, 600)))
          .isEqualTo("FAILED_PRECONDITION etcdserver: lease already exists");
      assertThat(timeToLive(id).getKeysList()).containsExactly(bytes("chosen"));
      assertThat(timeToLive(id).getTTL()).isBetween(1L, 600L);

      revoke(id);

      assertThat(kv.range(get("chosen").build()).getCount()).isZero();
      assertThat(timeToLive(id).getTTL()).isEqualTo(-1);
      assertThat(errorOf(() -> revoke(id))).isEqualTo(NOT_FOUND);
    }
    assertThat(errorOf(() -> revoke(0))).isEqualTo(NOT_FOUND);
    assertThat(timeToLive(0).getTTL()).isEqualTo(-1);
  }

  @Test
  void theTimeToLiveHasTheFloorAndTheLimitOfEtcd() {
    assertThat(grant(0, -3).getTTL()).isEqualTo(2);
    long longest = grant(0, 9_000_000_000L).getID();

    assertThat(timeToLive(longest).getGrantedTTL()).isEqualTo(9_000_000_000L);
    assertThat(timeToLive(longest).getTTL()).isGreaterThan(8_999_999_000L);
    assertThat(errorOf(() -> grant(0, 9_000_000_001L)))
        .isEqualTo("OUT_OF_RANGE etcdserver: too large lease TTL");
  }

  @Test
  void theListHasMoreLeasesThanANativePage() {
    List<Long> ids = LongStream.rangeClosed(1, 1_100).map(i -> -1_000_000 - i).boxed().toList();
    ids.forEach(id -> grant(id, 600));

    assertThat(leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList())
        .extracting(LeaseStatus::getID)
        .doesNotHaveDuplicates()
        .containsAll(ids);
  }

  @Test
  @Tag("long")
  void manyListsAtOnceLeaveInPiecesAndEachCallerGetsAllLeases() {
    OneEtcdNode small =
        new OneEtcdNode(ClientLimits.STANDARD.with(new ClientLimits.LongAnswers(4, 4 << 10)));
    List<Long> ids =
        LongStream.concat(LongStream.rangeClosed(1, 600), LongStream.rangeClosed(-600, -1))
            .boxed()
            .toList();
    ids.forEach(id -> LeaseGrpc.newBlockingStub(small.channel()).leaseGrant(request(id, 600)));
    List<Future<LeaseLeasesResponse>> calls = new ArrayList<>();

    small.together(
        () -> {
          for (int i = 0; i < 20; i++) {
            calls.add(
                LeaseGrpc.newFutureStub(small.connect())
                    .leaseLeases(LeaseLeasesRequest.getDefaultInstance()));
          }
        });

    for (Future<LeaseLeasesResponse> call : calls) {
      assertThat(small.resultOf(call).getLeasesList()).map(LeaseStatus::getID).isEqualTo(ids);
      assertThat(small.resultOf(call).getHeader().getClusterId()).isNotZero();
    }
    assertThat(small.longMessages()).isEqualTo(calls.size());
  }

  @Test
  void renewalsAreAnsweredInOrderBeforeTheStreamEnds() {
    long live = grant(0, 600).getID();
    Renewals stream = new Renewals(node.channel());
    List<String> expected = new ArrayList<>();

    node.together(
        () -> {
          for (int i = 0; i < 2_500; i++) {
            long id = i % 3 == 0 ? live : (i % 3 - 1) * (5_000_000L + i);
            stream.renew(id);
            expected.add(id + " for " + (id == live ? 600 : 0));
          }
          stream.requests.onCompleted();
        });

    assertThat(node.resultOf(stream.end)).isEqualTo(Status.Code.OK);
    assertThat(stream.answers).isEqualTo(expected);
  }

  @Test
  void aSlowRenewalEndsNoOtherLeaseOfItsStream() {
    grant(7, 3);
    grant(8, 2);
    node.pass(1_600); // From now on, their renewals go through the log.
    Renewals stream = new Renewals(node.channel());
    node.letSync(false);

    stream.renew(7);
    stream.renew(8);
    node.pass(600);
    node.letSync(true);
    node.await(() -> stream.answers.size() == 2);

    assertThat(stream.answers).containsExactly("7 for 3", "8 for 2");
  }

  @Test
  void aLeaseOfAnotherUserEndsOnlyItsOwnRenewal() {
    TestUsers users = node.users();
    users.add("root");
    users.grantRole("root", "root");
    users.add("app");
    users.root().authEnable(AuthEnableRequest.getDefaultInstance());
    Channel app = TestUsers.as("app", node.channel());
    LeaseGrpc.newBlockingStub(TestUsers.as("root", node.channel())).leaseGrant(request(7, 600));
    LeaseGrpc.newBlockingStub(app).leaseGrant(request(8, 600));

    Renewals stream = new Renewals(app);
    node.together(() -> LongStream.of(7, 8, 8, 7, 8).forEach(stream::renew));
    stream.requests.onCompleted();

    assertThat(node.resultOf(stream.end)).isEqualTo(Status.Code.OK);
    assertThat(stream.answers)
        .containsExactly("7 for 0", "8 for 600", "8 for 600", "7 for 0", "8 for 600");
  }

  private static LeaseGrantRequest request(long id, long seconds) {
    return LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
  }

  private LeaseGrantResponse grant(long id, long seconds) {
    return leases.leaseGrant(request(id, seconds));
  }

  private void revoke(long id) {
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  @Test
  void aStreamOpensDuringAnElectionButNotWithoutAQuorum() {

    node.loseLeader();
    Renewals early = new Renewals(node.channel());
    node.pass(3_000);
    assertThat(early.end).isNotDone();

    Renewals late = new Renewals(node.channel());
    node.await(late.end::isDone);
    assertThat(late.end).isCompletedWithValue(Status.Code.UNAVAILABLE);
  }

  private LeaseTimeToLiveResponse timeToLive(long id) {
    return leases.leaseTimeToLive(
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
  }

  /** A stream that asks for a leader, as that of Go's client does. */
  private static final class Renewals implements StreamObserver<LeaseKeepAliveResponse> {
    private final List<String> answers = new ArrayList<>();
    private final CompletableFuture<Status.Code> end = new CompletableFuture<>();
    private final StreamObserver<LeaseKeepAliveRequest> requests;

    Renewals(Channel channel) {
      Metadata headers = new Metadata();
      headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
      requests =
          LeaseGrpc.newStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .leaseKeepAlive(this);
    }

    void renew(long id) {
      requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }

    @Override
    public void onNext(LeaseKeepAliveResponse answer) {
      answers.add(answer.getID() + " for " + answer.getTTL());
    }

    @Override
    public void onError(Throwable error) {
      end.complete(Status.fromThrowable(error).getCode());
    }

    @Override
    public void onCompleted() {
      end.complete(Status.Code.OK);
    }
  }
}
