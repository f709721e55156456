package dev.palisade.kv.edge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.AccessCredential;
import dev.palisade.proto.kv.AccessPrincipal;
import dev.palisade.proto.kv.ChangeAccessRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PrincipalCredential;
import dev.palisade.proto.kv.Result;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A flood on many connections, and a modest client with one. */
class FairTurnsTest {
  private static final int PUTS = 200;

  @ParameterizedTest
  @CsvSource({"false, 8", "true, 8", "false, 200"})
  void moreConnectionsBuyNoMoreTurnsAndNotAllTheRoom(boolean hasPrincipal, int connections)
      throws IOException {
    OneNode node = OneNode.leading(OneNode.settings(4_000, 100));
    Proof proof = hasPrincipal ? addPrincipal(node) : Proof.NOTHING;
    for (int i = 0; i < connections; i++) {
      TestClient flood = new TestClient(node, proof);
      flood.network = hasPrincipal ? "0" + i : "01";
      flood.sendPuts(1, PUTS);
    }
    TestClient modest = new TestClient(node);
    modest.network = "02";

    modest.sendPuts(1, PUTS);
    node.settle();

    assertThat(modest.results).hasSize(PUTS).allMatch(Result::hasPut);
    assertThat(
            modest.results.getLast().getPut().getRevision()
                - modest.results.getFirst().getPut().getRevision())
        .as("every other put is one of the flood")
        .isEqualTo(2L * (PUTS - 1));
  }

  private static Proof addPrincipal(OneNode node) throws IOException {
    var principal = AccessPrincipal.newBuilder().setName("batch").addRoles("root");
    var credential =
        PrincipalCredential.newBuilder()
            .setPrincipal("batch")
            .setCredential(AccessCredential.newBuilder().setCertificate("batch"));
    new TestClient(node)
        .send(
            Operation.newBuilder()
                .setId(1)
                .setChangeAccess(ChangeAccessRequest.newBuilder().setPutPrincipal(principal)),
            Operation.newBuilder()
                .setId(2)
                .setChangeAccess(ChangeAccessRequest.newBuilder().setAddCredential(credential)));
    node.settle();
    return new Proof.Certificate("batch");
  }
}
