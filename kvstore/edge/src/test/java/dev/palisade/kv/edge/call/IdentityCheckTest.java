package dev.palisade.kv.edge.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.watch.TestWatcher;
import dev.palisade.kv.state.store.Lineage;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a cluster does with the numbers of its ancestor, and with those of any other cluster. */
class IdentityCheckTest {
  private static final long OWN = 30;
  private static final long ANCESTOR = 20;
  private static final long OTHER = 10;
  private static final Lineage LINEAGE =
      new Lineage(OWN, List.of(new Lineage.Ancestor(ANCESTOR, 50)));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          once {session: 5 cluster: ?} put {guards {cluster: ?}} | SESSION_EXPIRED | SESSION_EXPIRED
          cluster: ? keep_alive {session: 5}                     | SESSION_EXPIRED | SESSION_EXPIRED
          cluster: ? close_session {session: 5}                  | SESSION_EXPIRED | SESSION_EXPIRED
          cluster: ? acquire {lease: 5}                          | LEASE_ENDED     | LEASE_ENDED
          cluster: ? await {ticket: 5}                           | LEASE_ENDED     | LEASE_ENDED
          cluster: ? leave {ticket: 5}                           | LEASE_ENDED     | LEASE_ENDED
          cluster: ? renew_leases {leases: 5}                    |                 | LEASE_ENDED
          cluster: ? revoke_lease {lease: 5}                     |                 | LEASE_ENDED
          cluster: ? lease_time_to_live {lease: 5}               |                 | LEASE_ENDED
          cluster: ? put {lease: 5}                              |                 | LEASE_ENDED
          lease_cluster: ? put {lease: 5}                        |                 | LEASE_ENDED
          lease_cluster: ? txn {failure {put {lease: 5}}}        |                 | LEASE_ENDED
          cluster: ? check {token: 5}                            |                 | FENCED
          cluster: ? get {at_revision: 50}                       |                 | COMPACTED
          cluster: ? get {at_revision: 51}                       | COMPACTED       | COMPACTED
          cluster: ? range {at_revision: 51}                     | COMPACTED       | COMPACTED
          cluster: ? compact {revision: 51}                      | OTHER_CLUSTER   | OTHER_CLUSTER
          cluster: ? txn {compares {target: 3 number: 50}}       |                 | OTHER_CLUSTER
          cluster: ? txn {compares {target: 3 number: 51}}       | OTHER_CLUSTER   | OTHER_CLUSTER
          cluster: ? txn {compares {target: 2 number: 51}}       | OTHER_CLUSTER   | OTHER_CLUSTER
          cluster: ? txn {compares {target: VERSION number: 51}} |                 | OTHER_CLUSTER
          cluster: ? txn {compares {target: TOKEN number: 5}}    | FENCED          | FENCED
          cluster: ? txn {failure {range {at_revision: 51}}}     | OTHER_CLUSTER   | OTHER_CLUSTER
          cluster: ? range {whole {min_mod_revision: 51}}        | COMPACTED       | COMPACTED
          cluster: ? txn {success {txn {success {put {lease: 5}}}}} |              | LEASE_ENDED
          cluster: ? observe {}                                  |                 | OTHER_CLUSTER
          """)
  void onlyLeasesAndTheRevisionsOfTheBackupOutliveTheirCluster(
      String request, @Nullable ErrorCode ofAncestor, ErrorCode ofOther) throws IOException {
    assertThat(codeOf(request, 0)).as("without an identity").isNull();
    assertThat(codeOf(request, OWN)).isNull();
    assertThat(codeOf(request, ANCESTOR)).isEqualTo(ofAncestor);
    assertThat(codeOf(request, OTHER)).isEqualTo(ofOther);
  }

  @Test
  void everyTokenOfEveryRequestIsChecked() {
    Guard token = Guard.newBuilder().setFence("f").setToken(5).setCluster(ANCESTOR).build();
    List<String> messages = new ArrayList<>();
    for (FieldDescriptor kind : Operation.getDescriptor().getOneofs().getFirst().getFields()) {
      for (FieldDescriptor field : kind.getMessageType().getFields()) {
        if (field.getType() == FieldDescriptor.Type.MESSAGE
            && field.getMessageType().equals(Guard.getDescriptor())) {
          Message.Builder request = Operation.newBuilder().newBuilderForField(kind);
          request.setField(field, field.isRepeated() ? List.of(token) : token);
          Operation operation = Operation.newBuilder().setField(kind, request.build()).build();
          Error refusal = IdentityCheck.refusalOf(operation, LINEAGE);
          messages.add(refusal == null ? field.getFullName() : refusal.getMessage());
        }
      }
    }

    assertThat(messages)
        .containsOnly(
            "token 5 of fence 'f' belongs to cluster 20, which was restored as cluster 30 from a"
                + " backup of revision 50; stop this work, and drop its results");
  }

  @Test
  void aRefusedWriteChangesNothingAndShowsWhoAnswered() throws IOException {
    OneNode node = OneNode.leading();
    TestClient client = new TestClient(node);
    node.restore();
    long identity = run(node, client, TestClient.put(1, "a", "1")).getCluster();
    byte[] before = node.stateHash();

    Result refused = run(node, client, TestClient.put(2, "a", "2").setCluster(OTHER));

    assertThat(refused.getError().getCode()).isEqualTo(ErrorCode.OTHER_CLUSTER);
    assertThat(refused.getCluster()).isNotZero().isEqualTo(identity);
    assertThat(node.stateHash()).isEqualTo(before);
  }

  @Test
  void aNodeWithoutAnIdentityRefusesOnlyOnceItKnowsThatItLeads() throws IOException {
    OneNode node = new OneNode(OneNode.SETTINGS);
    TestClient client = new TestClient(node);
    client.wantsRedirect = true;
    Operation.Builder put = TestClient.put(1, "a", "1").setCluster(OTHER);

    assertThat(run(node, client, put).getError().getCode()).isEqualTo(ErrorCode.NOT_LEADER);

    node.pass(10_000);
    assertThat(run(node, client, put).getError().getCode()).isEqualTo(ErrorCode.OTHER_CLUSTER);
  }

  @Test
  void aWatchOfAnotherClusterEnds() throws IOException {
    OneNode node = OneNode.leading();
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(TestWatcher.all(1, 2).setCluster(OTHER));
    node.settle();
    node.restore();
    long identity = run(node, new TestClient(node), TestClient.openSession(1, 60_000)).getCluster();

    Guard.Builder token = Guard.newBuilder().setFence("f").setToken(5).setCluster(OTHER);
    watcher.start(
        TestWatcher.all(2, 2).setCluster(OTHER),
        TestWatcher.all(3, 2).setCluster(identity),
        TestWatcher.all(4, 0).addUntilFenced(token));
    node.settle();

    assertThat(watcher.of(1)).containsExactly("ended COMPACTED");
    assertThat(watcher.of(2)).containsExactly("ended COMPACTED");
    assertThat(watcher.of(3)).startsWith("started 2");
    assertThat(watcher.items.stream().filter(item -> item.getWatch() == 4))
        .singleElement()
        .matches(item -> item.getEnded().hasFenced() && item.getEnded().hasOtherCluster());
  }

  @Test
  void aWatchOfTheAncestorContinuesIfItSawNoMoreThanTheBackup() {
    assertThat(refusalOfWatchFrom(51)).isNull();
    assertThat(refusalOfWatchFrom(52)).isNotNull();
  }

  private static @Nullable Error refusalOfWatchFrom(long revision) {
    return IdentityCheck.refusalOf(
        TestWatcher.all(1, revision).setCluster(ANCESTOR).build(), LINEAGE, 1_000);
  }

  private static @Nullable ErrorCode codeOf(String request, long named) throws IOException {
    Operation operation =
        TextFormat.parse(request.replace("?", Long.toString(named)), Operation.class);
    Error refusal = IdentityCheck.refusalOf(operation, LINEAGE);
    if (refusal == null) {
      return null;
    }
    assertThat(refusal.getOtherCluster().getRestored()).isEqualTo(named == ANCESTOR);
    return refusal.getCode();
  }

  private static Result run(OneNode node, TestClient client, Operation.Builder operation)
      throws IOException {
    client.send(operation);
    node.settle();
    return client.results.getLast();
  }
}
