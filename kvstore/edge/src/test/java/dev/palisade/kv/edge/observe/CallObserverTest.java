package dev.palisade.kv.edge.observe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.Stage;
import dev.palisade.proto.kv.StageTime;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CallObserverTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("a");

  private final OneNode node = OneNode.leading();
  private final TestClient client = new TestClient(node);

  CallObserverTest() throws IOException {}

  @Test
  void observersGetRefusedCallsWithTheEvidence() throws IOException {
    client.send(
        Operation.newBuilder()
            .setId(1)
            .setPut(
                PutRequest.newBuilder()
                    .setKey(KEY)
                    .addGuards(Guard.newBuilder().setFence("job").setToken(7))));
    node.settle();
    assertThat(node.ended)
        .singleElement()
        .satisfies(
            call -> {
              assertThat(call.subject()).isEqualTo(KEY);
              assertThat(call.error()).extracting(Error::getCode).isEqualTo(ErrorCode.FENCED);
            });
  }

  @Test
  void observersGetSlowCallsWithTheirStagesAndNoOthers() throws IOException {
    client.send(put(1));
    node.settle();
    assertThat(node.ended).isEmpty();

    client.send(put(2));
    node.replicaTurn();
    node.sleep(300);
    node.settle();
    assertThat(node.ended)
        .singleElement()
        .satisfies(
            call ->
                assertThat(call.stages())
                    .extracting(StageTime::getStage)
                    .startsWith(
                        Stage.ARRIVED,
                        Stage.ADMITTED,
                        Stage.PROPOSED,
                        Stage.APPENDED,
                        Stage.DURABLE_HERE)
                    .endsWith(Stage.APPLIED, Stage.ANSWERED));
  }

  @Test
  void aFloodOfRefusedCallsDoesNotFloodTheObservers() throws IOException {
    for (int i = 1; i <= 500; i++) {
      client.send(
          put(i)
              .setPut(
                  PutRequest.newBuilder()
                      .setKey(KEY)
                      .addGuards(Guard.newBuilder().setFence("job").setToken(7))));
      node.settle();
    }
    assertThat(node.ended).hasSize(50);
  }

  private static Operation.Builder put(long id) {
    return Operation.newBuilder().setId(id).setPut(PutRequest.newBuilder().setKey(KEY));
  }
}
