package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.raft.runtime.SystemTime;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * When the network has no memory left, the call that needs it ends, and no other. (Without heap the
 * process ends.)
 */
class DirectMemoryTest {
  private final List<Object> broken = new ArrayList<>();

  @Test
  void anAnswerThatCannotBeSentKeepsNoOtherFromBeingSent() throws Exception {
    DefaultEventExecutor thread = new DefaultEventExecutor();
    try {
      ClientLoop loop = new ClientLoop(thread, broken::add);
      List<String> sent = new ArrayList<>();
      loop.add(
          () -> {
            throw new OutOfMemoryError("direct");
          });
      loop.add(() -> sent.add("the next"));
      // As in a call that comes in: what this throws would end that call.
      thread.submit((Runnable) loop::run).get(60, TimeUnit.SECONDS);
      assertThat(sent).containsExactly("the next");
      assertThat(broken).isEmpty();
    } finally {
      thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  @Test
  void aCallThatFindsNoMemoryIsToldToComeLater() {
    CallGuard guard =
        new CallGuard(
            new ClientConnections(new ClientCapacity(10, 10), new Connections(new SystemTime())),
            Api.NATIVE,
            ClientLimits.STANDARD.requests(),
            broken::add);
    RecordedCall<PutRequest, PutResponse> call = new RecordedCall<>(KvGrpc.getPutMethod());
    guard
        .interceptCall(
            call,
            new Metadata(),
            (_, _) ->
                new ServerCall.Listener<>() {
                  @Override
                  public void onHalfClose() {
                    throw new OutOfMemoryError("direct");
                  }
                })
        .onHalfClose();
    assertThat(call.ends)
        .singleElement()
        .satisfies(
            end -> assertThat(end.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
  }
}
