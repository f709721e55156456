package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A node of 0.1.0 ignores unknown fields. {@code ClientsOfReleasesIT} asks the real one. */
final class OlderNodeTest {
  private final FakeNode node = new FakeNode(OlderNodeTest::answerOfTheFirstVersion);
  private final PalisadeClient client =
      PalisadeClient.builder().endpoints(node.endpoint()).exactlyOnce(false).build();

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  @Test
  void whatTheNodeWouldIgnoreIsRefused() {
    RangeQuery all = RangeQuery.over(KeyRange.all());
    List<Runnable> calls =
        List.of(
            () -> client.put("k", "", WriteOptions.none().keepingValue()),
            () -> client.put("k", "v", WriteOptions.none().keepingLease()),
            () -> client.range(all.sortedBy(RangeQuery.SortBy.VALUE)),
            () -> client.txn().ifEmpty(KeyRange.all()).commit(),
            () -> client.txn().orElseRange(all.minModRevision(2)).commit(),
            () -> client.txn().then(TxnStep.range(all, 2)).commit(),
            () -> client.txn().thenDelete("k").asRead().commit());

    for (Runnable call : calls) {
      assertThatThrownBy(call::run)
          .isInstanceOf(InvalidRequestException.class)
          .hasMessageContaining("older version");
    }
  }

  @Test
  void whatItKnowsStillWorks() {
    assertThat(client.txn().ifAbsent("k").thenPut("k", "v").commit().succeeded()).isTrue();
    assertThat(client.txn().whole().thenPut("k", "v").commit().succeeded()).isTrue();
    assertThat(client.range(KeyRange.all()).count()).isEqualTo(-1);
  }

  private static Result answerOfTheFirstVersion(Operation operation) {
    Result.Builder result = Result.newBuilder().setId(operation.getId());
    if (operation.hasRange()) {
      result.setRange(RangeResponse.newBuilder().setCount(-1));
    } else if (TxnRequests.operationsOf(operation.getTxn()).stream()
        .anyMatch(TxnOperation::hasTxn)) {
      result.setError(
          Error.newBuilder()
              .setCode(ErrorCode.INVALID)
              .setMessage(
                  "an operation of the transaction is empty; set one of put, delete, get, range"));
    } else {
      result.setTxn(TxnResponse.newBuilder().setSucceeded(true));
    }
    return result.build();
  }
}
