package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GuardedCallTest {
  private final List<String> events = new ArrayList<>();
  private final GuardedCall<PutRequest, PutResponse> call =
      new GuardedCall<>(
          new Client(),
          new Metadata(),
          (begun, _) -> {
            begun.request(2);
            events.add("begun");
            return new Service();
          });

  @Test
  void noRequestIsReadBeforeTheServiceCanTakeIt() {
    call.listener().onReady();

    call.begin(Proof.NOTHING);

    assertThat(events).containsExactly("begun", "ready", "request 2");
  }

  @Test
  void aServiceHearsOfAnEarlyEndOfRequestsAndOfARevocationOnce() {
    call.listener().onHalfClose();
    call.begin(Proof.NOTHING);

    call.revoke(Status.UNAVAILABLE);
    call.revoke(Status.UNAVAILABLE);
    call.request(1);
    call.listener().onCancel();

    assertThat(events).containsExactly("begun", "half closed", "cancelled");
  }

  private final class Client extends SimpleForwardingServerCall<PutRequest, PutResponse> {
    Client() {
      super(new RecordedCall<>(KvGrpc.getPutMethod()));
    }

    @Override
    public void request(int messages) {
      events.add("request " + messages);
    }
  }

  private final class Service extends ServerCall.Listener<PutRequest> {
    @Override
    public void onReady() {
      events.add("ready");
    }

    @Override
    public void onHalfClose() {
      events.add("half closed");
    }

    @Override
    public void onCancel() {
      events.add("cancelled");
    }
  }
}
