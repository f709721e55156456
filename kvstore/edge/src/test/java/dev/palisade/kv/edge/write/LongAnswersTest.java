package dev.palisade.kv.edge.write;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.palisade.kv.edge.TestClient.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnGet;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRange;
import dev.palisade.proto.kv.TxnRequest;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Mutations whose answers are long: few at a time, and none that the node has no room for. */
class LongAnswersTest {
  private static final int VALUE_BYTES = 1 << 20;

  private OneNode node;
  private TestClient greedy;

  @BeforeEach
  void aNodeWithALongValue() throws Exception {
    node = OneNode.leading();
    TestClient writer = new TestClient(node);
    writer.send(
        Operation.newBuilder()
            .setPut(
                PutRequest.newBuilder()
                    .setKey(copyFromUtf8("long"))
                    .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))));
    node.settle();
    greedy = new TestClient(node);
    greedy.needsOrder = false; // In order, its calls would run one at a time.
  }

  private static Operation.Builder txn(long id, TxnOperation.Builder... ops) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccess(
        TxnOperation.newBuilder().setPut(TxnPut.newBuilder().setKey(copyFromUtf8("marks/" + id))));
    List.of(ops).forEach(txn::addSuccess);
    return Operation.newBuilder().setId(id).setTxn(txn);
  }

  private static TxnOperation.Builder getLong() {
    return TxnOperation.newBuilder().setGet(TxnGet.newBuilder().setKey(copyFromUtf8("long")));
  }

  private static TxnOperation.Builder countAll() {
    return TxnOperation.newBuilder()
        .setRange(
            TxnRange.newBuilder().setRangeEnd(ByteString.copyFrom(new byte[1])).setCountOnly(true));
  }

  private void sendMany(int count, TxnOperation.Builder... ops) {
    Operation.Builder[] batch = new Operation.Builder[count];
    for (int i = 0; i < count; i++) {
      batch[i] = txn(i, ops);
    }
    greedy.send(batch);
  }

  private long marks() throws Exception {
    TestClient reader = new TestClient(node);
    reader.send(TestClient.count(1));
    node.settle();
    return reader.results.getFirst().getRange().getCount() - 1;
  }

  @Test
  void transactionsThatReadMegabytesAreRefusedBeyondTheShareOfTheirConnection() throws Exception {
    sendMany(200, getLong(), getLong());
    node.settle();

    List<Result> answered = greedy.results.stream().filter(Result::hasTxn).toList();
    assertThat(answered).as("room for 3 MiB each, of 8 MiB").hasSize(2);
    assertThat(greedy.results).hasSize(200);
    assertThat(greedy.results)
        .filteredOn(Result::hasError)
        .extracting(Result::getError)
        .allMatch(error -> error.getCode() == ErrorCode.OVERLOADED)
        .allMatch(error -> error.getOutcome() == Error.Outcome.REFUSED);
    assertThat(marks()).as("a refused one is certainly not applied").isEqualTo(2);
    assertThat(greedy.events).isEmpty();

    sendMany(1, getLong());
    node.settle();
    assertThat(greedy.results.getLast().hasTxn()).as("all room was given back").isTrue();
    assertThat(greedy.results.getLast().getTxn().getResults(1).getGet().getKv().getValue().size())
        .isEqualTo(VALUE_BYTES);
  }

  @Test
  void previousValuesOfAMegabyteAreRefusedBeyondTheShareToo() throws Exception {
    Operation.Builder[] puts = new Operation.Builder[100];
    for (int i = 0; i < puts.length; i++) {
      puts[i] = put(i, "long", "short");
      puts[i].getPutBuilder().setReturnPrevious(true);
    }
    greedy.send(puts);
    node.settle();

    // All find the long value at first: no short answer, and so nothing is put.
    assertThat(greedy.results).filteredOn(Result::hasPut).hasSize(5);
    assertThat(greedy.results).filteredOn(Result::hasError).hasSize(95);
  }

  @Test
  void shortAnswersOfTransactionsAreLimitedByNothingElse() throws Exception {
    TestClient writer = new TestClient(node);
    writer.send(put(1, "long", "short now"));
    node.settle();

    sendMany(300, getLong(), getLong(), getLong());
    node.settle();

    assertThat(greedy.results).filteredOn(Result::hasTxn).hasSize(300);
  }

  @Test
  void transactionsThatCountManyKeysRunOneAtATimeForEachConnection() throws Exception {
    new TestClient(node).sendPuts(0, 1_000);
    node.settle();

    sendMany(50, countAll());
    node.settle();

    assertThat(greedy.results).filteredOn(Result::hasTxn).hasSize(1);
    assertThat(greedy.results).filteredOn(Result::hasError).hasSize(49);
  }

  @Test
  void aTransactionOfManyRangesCountsAsALargeOperation() throws Exception {
    TxnOperation.Builder[] counts = new TxnOperation.Builder[127];
    Arrays.setAll(counts, _ -> countAll());
    sendMany(50, counts);
    node.settle();

    assertThat(greedy.results).filteredOn(Result::hasTxn).hasSizeBetween(1, 8);
    assertThat(greedy.results).hasSize(50);
  }

  @Test
  void whileItWaitsForALongAnswerAConnectionMayStillWrite() throws Exception {
    sendMany(300, getLong(), getLong(), getLong());
    node.replicaTurn();
    greedy.send(put(1_000, "a", "1"));
    node.settle();

    assertThat(greedy.results)
        .filteredOn(result -> result.getId() == 1_000)
        .singleElement()
        .matches(Result::hasPut);
  }

  @Test
  void whatWasReservedIsGivenBackWhenTheCallEndsLate() throws Exception {
    greedy.send(txn(1, getLong()).setTimeoutMillis(5));
    node.replicaTurn();
    node.sleep(6);
    node.edge.tick();
    node.settle();
    assertThat(greedy.results).singleElement().matches(Result::hasError);
    assertThat(marks()).as("nobody waits, so it is not proposed a second time").isZero();
    node.edge.stop();
    node.edge.close();
  }
}
