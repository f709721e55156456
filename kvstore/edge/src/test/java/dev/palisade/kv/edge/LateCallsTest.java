package dev.palisade.kv.edge;

import static dev.palisade.kv.edge.TestClient.count;
import static dev.palisade.kv.edge.TestClient.get;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A call keeps its room for as long as the node keeps it, also after its deadline. */
class LateCallsTest {
  @Test
  void latePutsKeepTheirRoomUntilTheirSyncEndsAndReadsPassThem() throws IOException {
    OneNode node = OneNode.leading(OneNode.settings(8, 8));
    node.syncs = false;
    List<ErrorCode> errors = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      errors.add(resultOf(node, put(1, "a", "1")).getError().getCode());
    }

    assertThat(errors.subList(0, 8)).containsOnly(ErrorCode.DEADLINE);
    assertThat(errors.subList(8, 10)).containsOnly(ErrorCode.OVERLOADED);
    assertThat(resultOf(node, get(1, "a")).hasGet()).isTrue();
    assertThat(node.edge.inFlight()).as("nobody waits for them").isZero();

    node.syncs = true;
    node.settle();
    assertThat(node.edge.figures().operationBytes().used()).isZero();
    assertThat(resultOf(node, put(1, "a", "2")).hasPut()).isTrue();
  }

  @Test
  void aNodeStopsWhileItKeepsALatePut() throws IOException {
    OneNode node = OneNode.leading();
    node.syncs = false;
    resultOf(node, put(1, "a", "1"));

    node.edge.close();

    assertThat(node.edge.figures().operations().used()).isOne();
  }

  @Test
  void aLateReadKeepsItsRoomWhileItWaitsForAReader() throws IOException {
    OneNode node = OneNode.leading();
    List<Runnable> gets = new ArrayList<>();
    node.holdGetsIn(gets);
    new TestClient(node).send(get(1, "a").setTimeoutMillis(50), count(2).setTimeoutMillis(50));
    node.confirmAndPropose();
    node.sleep(60);
    node.edge.tick();
    assertThat(node.edge.inFlight()).isZero();
    assertThat(node.edge.figures().operations().used()).isEqualTo(2);

    node.readerTurn();
    gets.forEach(Runnable::run);

    assertThat(node.edge.figures().operations().used()).isZero();
  }

  @Test
  void theLogKeepsTheRecordOfALatePutButNotItsRequest() throws IOException {
    OneNode node = OneNode.atTheNewestLevel();
    node.syncs = false;

    WeakReference<Operation> request = giveUpOnAPut(node);

    for (int i = 0; i < 10 && request.get() != null; i++) {
      System.gc();
    }
    assertThat(request.get()).isNull();
    assertThat(node.edge.figures().operations().used()).isOne();
    Reference.reachabilityFence(node);
  }

  /** Like a caller of etcd, this one keeps its request, and lets the node repeat it. */
  private static WeakReference<Operation> giveUpOnAPut(OneNode node) throws IOException {
    Operation request = put(1, "a", "1").setTimeoutMillis(50).build();
    ClientCall call =
        node.edge.call(
            new TestClient(node),
            Proof.NOTHING,
            result -> assertThat(result.getId()).isEqualTo(request.getId()));
    call.runWaiting(request, 0);
    node.pass(100);
    call.over();
    return new WeakReference<>(request);
  }

  private static Result resultOf(OneNode node, Operation.Builder operation) throws IOException {
    TestClient client = new TestClient(node);
    client.send(operation.setTimeoutMillis(50));
    node.pass(70);
    return client.results.getFirst();
  }
}
