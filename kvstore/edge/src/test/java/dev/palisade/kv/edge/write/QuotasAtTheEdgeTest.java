package dev.palisade.kv.edge.write;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.ListQuotasRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OverQuotaDetail;
import dev.palisade.proto.kv.Quota;
import dev.palisade.proto.kv.RemoveQuotaRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.SetQuotaRequest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Quotas as a client sees them. */
class QuotasAtTheEdgeTest {
  private static final ByteString PREFIX = copyFromUtf8("t/");

  private final OneNode node = OneNode.leading();
  private final TestClient client = new TestClient(node);
  private long lastId;

  QuotasAtTheEdgeTest() throws IOException {}

  private Result run(Operation.Builder operation) throws IOException {
    client.send(operation.setId(++lastId));
    node.settle();
    node.settle();
    return client.results.getLast();
  }

  @Test
  void aQuotaIsSetListedAndRemovedAndARefusalHasItsEvidence() throws IOException {
    SetQuotaRequest set = SetQuotaRequest.newBuilder().setPrefix(PREFIX).setLimitBytes(10).build();
    run(TestClient.put(0, "t/a", "12345"));
    Result done = run(Operation.newBuilder().setSetQuota(set));
    assertThat(done.getSetQuota().getUsedBytes()).isEqualTo(8);
    assertThat(done.getSetQuota().getCounted()).isTrue();

    Result refused = run(TestClient.put(0, "t/b", "1"));
    assertThat(refused.getError().getCode()).isEqualTo(ErrorCode.OVER_QUOTA);
    assertThat(refused.getError().getMessage())
        .isEqualTo(
            "the write adds 4 bytes below prefix 't/', where 8 of 10 are used; delete keys there,"
                + " or raise the quota");
    assertThat(refused.getError().getOverQuota())
        .isEqualTo(
            OverQuotaDetail.newBuilder()
                .setPrefix(PREFIX)
                .setUsedBytes(8)
                .setLimitBytes(10)
                .setAddedBytes(4)
                .build());

    ListQuotasRequest list = ListQuotasRequest.getDefaultInstance();
    assertThat(run(Operation.newBuilder().setListQuotas(list)).getListQuotas().getQuotasList())
        .containsExactly(
            Quota.newBuilder()
                .setPrefix(PREFIX)
                .setLimitBytes(10)
                .setUsedBytes(8)
                .setCounted(true)
                .build());

    RemoveQuotaRequest remove = RemoveQuotaRequest.newBuilder().setPrefix(PREFIX).build();
    assertThat(run(Operation.newBuilder().setRemoveQuota(remove)).hasRemoveQuota()).isTrue();
    assertThat(run(TestClient.put(0, "t/b", "1")).hasPut()).isTrue();
  }
}
