package dev.palisade.cli.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.ChangeRefusedException;
import dev.palisade.client.MembershipChange;
import dev.palisade.client.UnknownOutcomeException;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.proto.kv.ChangeMembershipRequest;
import dev.palisade.proto.kv.ChangeMembershipResponse;
import dev.palisade.proto.kv.ChangeRefusedDetail.Reason;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.NodeGrpc;
import dev.palisade.proto.kv.StatusRequest;
import dev.palisade.proto.kv.StatusResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which failed changes the commands repeat. */
class MembersTest {
  private static final MembershipChange ADD = MembershipChange.addVoterByUrl("http://d:7001");
  private static final Error BUSY = WireErrors.changeRefused(Reason.OTHER, "busy");

  private final Queue<Error> failures = new ConcurrentLinkedQueue<>();
  private final Server server;
  private final Members members;

  MembersTest() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Leader())
            .build()
            .start();
    members =
        new Members(
            List.of("127.0.0.1:" + server.getPort()), Duration.ofSeconds(60), Optional.empty());
  }

  @AfterEach
  void stop() throws InterruptedException {
    members.close();
    server.shutdownNow().awaitTermination();
  }

  @Test
  void aChangeOutlastsABriefRefusal() throws Exception {
    failures.add(BUSY);

    assertThat(members.change(ADD)).hasSize(1);
  }

  @Test
  void aLastingRefusalReachesTheUser() {
    failures.addAll(Collections.nCopies(6, BUSY));

    assertThatThrownBy(() -> members.change(ADD))
        .isInstanceOf(ChangeRefusedException.class)
        .hasMessageContaining("busy");
  }

  @Test
  void aChangeThatMayHaveAppliedIsNotRepeated() {
    failures.add(WireErrors.changeUnknown("the leader has stepped down"));

    assertThatThrownBy(() -> members.change(ADD)).isInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  void aPromotionWithoutPatienceIsTriedOnce() {
    failures.add(BUSY);

    assertThatThrownBy(
            () -> members.promote(MembershipChange.none().promote(2), 2, Duration.ZERO, _ -> {}))
        .isInstanceOf(ChangeRefusedException.class);
  }

  private final class Leader extends NodeGrpc.NodeImplBase {
    private final Member self = Member.newBuilder().setNode(1).setVoter(true).build();

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> caller) {
      caller.onNext(
          StatusResponse.newBuilder()
              .setNode(1)
              .setRole("leader")
              .setTerm(1)
              .addMembers(self)
              .build());
      caller.onCompleted();
    }

    @Override
    public void changeMembership(
        ChangeMembershipRequest request, StreamObserver<ChangeMembershipResponse> caller) {
      if (failures.poll() instanceof Error failure) {
        caller.onError(ErrorStatus.of(failure));
      } else {
        caller.onNext(ChangeMembershipResponse.newBuilder().addMembers(self).build());
        caller.onCompleted();
      }
    }
  }
}
