package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.admission.Space.Level;
import dev.palisade.kv.edge.admission.Space.Usage;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A disk that fills up stops new data first, and everything but what makes room later. */
class SpaceTest {
  private static Level used(Space space, int percentOfDisk, int percentOfState) {
    return space.observe(
        List.of(new Usage("disk", percentOfDisk, 100), new Usage("state", percentOfState, 100)));
  }

  @Test
  void theFullestResourceDecides() {
    Space space = new Space();
    assertThat(used(space, 84, 10)).isEqualTo(Level.ENOUGH);
    assertThat(used(space, 20, 85)).isEqualTo(Level.NO_NEW_DATA);
    assertThat(space.describe()).isEqualTo("85 % of the state is used: 85 of 100 bytes");
    assertThat(used(space, 95, 85)).isEqualTo(Level.READ_ONLY);
    assertThat(space.observe(List.of(new Usage("state", 5_000, 0)))).isEqualTo(Level.ENOUGH);
  }

  @Test
  void aPutThatDoesNotFitHearsOfTheResourceThatLacksTheRoom() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    node.edge
        .space()
        .observe(List.of(new Usage("disk", 720_000, 1_000_000), new Usage("state", 0, 100)));

    client.send(TestClient.put(1, "a", "x".repeat(200)));
    node.settle();

    assertThat(client.results.getLast().getError().getMessage()).contains("of the state is used");
  }

  @Test
  void aLimitEndsOnlyWhenSomeRoomIsFreeAgain() {
    Space space = new Space();
    used(space, 95, 0);
    assertThat(used(space, 93, 0)).isEqualTo(Level.READ_ONLY);
    assertThat(used(space, 91, 0)).isEqualTo(Level.NO_NEW_DATA);
    assertThat(used(space, 84, 0)).isEqualTo(Level.NO_NEW_DATA);
    assertThat(used(space, 81, 0)).isEqualTo(Level.ENOUGH);
  }

  @Test
  void keysCanBeDeletedAndReadWhileNoDataIsAccepted() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    client.sendPuts(0, 1);
    node.settle();
    used(node.edge.space(), 96, 0);

    Operation.Builder delete =
        Operation.newBuilder()
            .setId(3)
            .setDelete(DeleteRequest.newBuilder().setKey(ByteString.copyFromUtf8("k0")));
    client.send(
        TestClient.put(1, "a", "1"),
        TestClient.get(2, "k0"),
        TestClient.openSession(4, 60_000),
        delete);
    node.settle();

    assertThat(client.results)
        .filteredOn(Result::hasError)
        .extracting(result -> result.getError().getCode())
        .containsExactly(ErrorCode.OVERLOADED);
    assertThat(client.results).as("a new client needs one").anyMatch(Result::hasOpenSession);
    assertThat(client.results).filteredOn(Result::hasGet).hasSize(1);
    assertThat(client.results).filteredOn(Result::hasDelete).hasSize(1);

    used(node.edge.space(), 50, 0);
    client.send(TestClient.put(5, "a", "1"));
    node.settle();
    assertThat(client.results.getLast().hasPut()).as("without an operator").isTrue();
  }

  @Test
  void aSmallDiskRefusesPutsWhileItStillHasRoomToRewriteTheState() {
    long mib = 1 << 20;
    assertThat(levelOf(Space.Usage.ofDisk(400 * mib, 1_000 * mib, 150 * mib)))
        .isEqualTo(Space.Level.ENOUGH);
    assertThat(levelOf(Space.Usage.ofDisk(400 * mib, 1_000 * mib, 150 * mib, 700 * mib)))
        .isEqualTo(Space.Level.NO_NEW_DATA);
    assertThat(levelOf(Space.Usage.ofDisk(500 * mib, 1_000 * mib, 200 * mib)))
        .isEqualTo(Space.Level.NO_NEW_DATA);
    assertThat(levelOf(Space.Usage.ofDisk(940 * mib, 1_000 * mib, 400 * mib)))
        .isEqualTo(Space.Level.NO_NEW_DATA);
    assertThat(levelOf(Space.Usage.ofDisk(950 * mib, 1_000 * mib, 400 * mib)))
        .isEqualTo(Space.Level.READ_ONLY);
    assertThat(Space.Usage.ofDisk(84_000 * mib, 100_000 * mib, 80_000 * mib))
        .as("a tenth of a large disk is enough")
        .isEqualTo(new Space.Usage("disk", 84_000 * mib, 100_000 * mib));
  }

  @Test
  void putsBetweenTwoMeasurementsDoNotOvershootTheLimit() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    Space space = node.edge.space();
    space.observe(List.of(new Usage("state", 0, 100_000)));

    for (int id = 1; id <= 25; id++) {
      client.send(TestClient.put(id, "k" + id, "v".repeat(10_000)));
      node.settle();
      if (id == 5) { // The state does not have these puts yet.
        space.observe(List.of(new Usage("state", 0, 100_000)));
      }
    }

    assertThat(client.results).filteredOn(Result::hasPut).hasSize(9);
    assertThat(client.results.getLast().getError().getMessage()).contains("no room for new data");
    assertThat(client.results.getLast().getError().getOverloaded().getDiskFull()).isTrue();
  }

  @Test
  void aPutThatIsLargerThanTheRestOfTheRoomIsRefused() throws Exception {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    node.edge.space().observe(List.of(new Usage("state", 80_000, 100_000)));

    client.send(TestClient.put(1, "large", "v".repeat(20_000)), TestClient.put(2, "small", "v"));
    node.settle();

    assertThat(client.results)
        .filteredOn(Result::hasPut)
        .extracting(Result::getId)
        .containsOnly(2L);
  }

  private static Space.Level levelOf(Space.Usage usage) {
    return new Space().observe(List.of(usage));
  }
}
