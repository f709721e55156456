package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.WatchStart;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which cluster a client names for the plain numbers in a request. Cluster 2 follows cluster 1. */
class WireOriginsTest {
  private final WireOrigins origins = new WireOrigins();

  @Test
  void aRequestWithoutSuchNumbersNamesNoCluster() throws IOException {
    answer("get {}", "cluster: 1 get {revision: 90}");

    for (String request :
        List.of(
            "put {key: 'k'}",
            "get {key: 'k'}",
            "compact {revision: 5 keep: 10}",
            "txn {compares {target: MOD_REVISION number: 0} compares {target: VERSION number: 3}}",
            "put {guards {fence: 'external' token: 7}}")) {
      assertThat(labelled(request)).isEqualTo(TextFormat.parse(request, Operation.class));
    }
  }

  @Test
  void aRevisionIsOfTheFormerClusterUntilTheCurrentOneShowsIt() throws IOException {
    answer("get {}", "cluster: 1 get {revision: 90}");
    answer("get {}", "cluster: 2 get {revision: 8 kv {key: 'other' mod_revision: 7}}");

    assertThat(labelled("get {at_revision: 8}").getCluster()).isEqualTo(2);
    assertThat(labelled("range {at_revision: 90}").getCluster()).isEqualTo(1);
    assertThat(labelled("compact {revision: 91}").getCluster()).isEqualTo(2);
    assertThat(watchFrom(9)).isEqualTo(2);
    assertThat(watchFrom(91)).isEqualTo(1);
    assertThat(watchFrom(1)).as("all changes").isZero();
  }

  @Test
  void aComparisonNeedsTheRevisionOfItsOwnKey() throws IOException {
    String other = "compares {key: 'other' target: MOD_REVISION number: 7}";
    String own = "compares {key: 'k' target: MOD_REVISION number: 7}";
    answer("get {}", "cluster: 1 get {revision: 90}");
    answer("put {key: 'other'}", "cluster: 2 put {revision: 7}");

    assertThat(labelled("txn {" + other + "}").getCluster()).isEqualTo(2);
    assertThat(labelled("txn {" + own + other + "}").getCluster()).isEqualTo(1);
    assertThat(labelled("txn {" + other + own + "}").getCluster()).isEqualTo(1);

    answer(
        "txn {success {put {key: 'k'}}}",
        "cluster: 2 txn {succeeded: true revision: 7 results {put {revision: 7}}}");
    assertThat(labelled("txn {" + own + other + "}").getCluster()).isEqualTo(2);
  }

  @Test
  void everyTokenOfEveryRequestNamesTheClusterThatGrantedIt() throws IOException {
    answer("grant {fence: 'f'}", "cluster: 1 grant {token: 5}");
    answer("get {}", "cluster: 2 get {revision: 5}");

    Guard token = Guard.newBuilder().setFence("f").setToken(5).build();
    for (FieldDescriptor kind : Operation.getDescriptor().getOneofs().get(0).getFields()) {
      for (FieldDescriptor field : kind.getMessageType().getFields()) {
        if (field.getType() == FieldDescriptor.Type.MESSAGE
            && field.getMessageType().equals(Guard.getDescriptor())) {
          Message.Builder request = Operation.newBuilder().newBuilderForField(kind);
          request.setField(field, field.isRepeated() ? List.of(token) : token);
          Operation.Builder operation = Operation.newBuilder().setField(kind, request.build());
          origins.label(operation);
          assertThat(operation.build().toString()).as(field.getFullName()).contains("cluster: 1");
        }
      }
    }
  }

  @Test
  void aLeaseThatIsOlderThanTheIdentityBelongsToTheClusterThatGetsIt() throws IOException {
    answer("grant_lease {}", "term: 1 grant_lease {lease: 5}");
    answer("get {}", "cluster: 1 get {}");
    answer("get {}", "cluster: 2 get {}");

    assertThat(labelled("put {lease: 5}").getLeaseCluster()).isEqualTo(1);
    assertThat(labelled("txn {failure {put {lease: 5}}}").getLeaseCluster()).isEqualTo(1);
    assertThat(labelled("revoke_lease {lease: 5}").getCluster()).isEqualTo(1);
  }

  @Test
  void everyNumberOfANestedTransactionNamesItsCluster() throws IOException {
    answer("grant {fence: 'f'}", "cluster: 1 grant {token: 50}");
    answer("grant_lease {}", "cluster: 1 grant_lease {lease: 5}");
    answer("get {}", "cluster: 2 get {revision: 2}");
    String nested = "cluster: 2 txn {failure {txn {%s}}}";

    for (String part :
        List.of(
            "compares {key: 'f' target: TOKEN number: 50}",
            "compares {key: 'a' range_end: 'b' target: MOD_REVISION number: 7}",
            "success {range {at_revision: 7}}",
            "success {range {whole {min_mod_revision: 7}}}",
            "success {range {whole {max_create_revision: 7}}}")) {
      assertThat(labelled(nested.formatted(part)).getCluster()).as(part).isEqualTo(1);
    }
    for (String part : List.of("compares {target: LEASE number: 5}", "success {put {lease: 5}}")) {
      assertThat(labelled(nested.formatted(part)).getLeaseCluster()).as(part).isEqualTo(1);
    }
    assertThat(labelled("range {whole {min_mod_revision: 3}}").getCluster()).isEqualTo(2);
  }

  @Test
  void aTokenFromATransactionNamesItsClusterInAnother() throws IOException {
    answer(
        "txn {failure {take_fence {fence: 'f'}}}", "cluster: 1 txn {results {fence {token: 5}}}");
    answer("get {}", "cluster: 2 get {revision: 5}");

    Operation release =
        labelled("txn {success {txn {failure {release_fence {fence: 'f' token: 5}}}}}");
    assertThat(release.getTxn().getSuccess(0).getTxn().getFailure(0).getReleaseFence().getCluster())
        .isEqualTo(1);
  }

  @Test
  void onlyALeaderCanSayThatItsClusterHasNoIdentity() throws IOException {
    answer("get {}", "cluster: 1 get {}");

    answer("get {}", "get {stale: true}");
    assertThat(origins.current()).isEqualTo(1);

    answer("get {}", "term: 1 get {}");
    assertThat(origins.current()).isZero();
  }

  @Test
  void aRevisionThatIsForgottenIsRefusedRatherThanAccepted() throws IOException {
    answer("get {}", "cluster: 1 get {revision: 1000000}");

    for (long revision = 1; revision <= Origins.MOST_REVISIONS + 1; revision++) {
      origins.noteProgress(2, revision);
    }

    assertThat(labelled("get {at_revision: 1}").getCluster()).isEqualTo(1);
    assertThat(labelled("get {at_revision: 2}").getCluster()).isEqualTo(2);
  }

  private void answer(String request, String result) throws IOException {
    Operation operation = TextFormat.parse(request, Operation.class);
    origins.note(() -> operation, TextFormat.parse(result, Result.class));
  }

  private Operation labelled(String request) throws IOException {
    Operation.Builder operation = TextFormat.parse(request, Operation.class).toBuilder();
    origins.label(operation);
    return operation.build();
  }

  private long watchFrom(long revision) {
    return origins.labelled(WatchStart.newBuilder().setFromRevision(revision).build()).getCluster();
  }
}
