package dev.palisade.kv.edge.wire;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.TextClient;
import dev.palisade.kv.edge.watch.TestWatcher;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.InvalidReason;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.proto.kv.TxnResponse;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.raft.FeatureLevel;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole ranges and transactions, from their messages to their answers. */
class WholeTxnsTest {
  private final OneNode node = OneNode.leadingAt(FeatureLevel.BASELINE);
  private final TextClient client = new TextClient(node);

  WholeTxnsTest() throws IOException {}

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          whole {}                                                 | a b c | false
          limit: 2 whole {}                                        | a b   | true
          limit: 3 descending: true whole {}                       | c b a | false
          limit: 1 whole {order: CREATE_REVISION}                  | c     | true
          descending: true whole {order: VERSION}                  | c a b | false
          keys_only: true whole {order: VALUE}                     | b a c | false
          limit: 1 descending: true whole {max_create_revision: 3} | c     | true
          limit: 1 whole {min_mod_revision: 5}                     | c     | false
          limit: 1 count_only: true whole {max_mod_revision: 1}    | ''    | false
          """)
  void aRangeIsSortedAndFilteredAndCountsAllOfItsKeys(String options, String keys, boolean more)
      throws IOException {
    for (String pair : List.of("c=1", "a=2", "b=1", "c=3")) {
      client.run("put {key: '%s' value: '%s'}", pair.charAt(0), pair.charAt(2));
    }

    RangeResponse read = client.run("range {key: 'a' range_end: 'z' %s}", options).getRange();
    TxnResponse logged = txn("success {range {key: 'a' range_end: 'z' " + options + "}}");

    assertThat(
            read.getKvsList().stream()
                .map(pair -> pair.getKey().toStringUtf8())
                .collect(joining(" ")))
        .isEqualTo(keys);
    assertThat(read.getMore()).isEqualTo(more);
    assertThat(read.getCount()).isEqualTo(3);
    assertThat(logged.getResults(0).getRange()).isEqualTo(read);
  }

  @Test
  void aPieceEndsAtItsSizeAndCountsAllKeys() throws IOException {
    for (String key : List.of("a", "b", "c")) {
      client.run("put {key: '%s' value: '1'}", key);
    }

    for (var each : Map.of(1L, 1, 99L, 1, 100L, 2, 4_294_967_295L, 3).entrySet()) {
      RangeResponse piece =
          client
              .run("range {key: 'a' range_end: 'z' whole {max_bytes: %d}}", each.getKey())
              .getRange();
      assertThat(piece.getKvsCount()).isEqualTo(each.getValue());
      assertThat(piece.getMore()).isEqualTo(each.getValue() < 3);
      assertThat(piece.getCount()).isEqualTo(3);
    }
    assertThat(
            client
                .ask("txn {whole: true success {range {key: 'a' whole {max_bytes: 1}}}}")
                .getError()
                .getMessage())
        .contains("cannot have max_bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "compares {key: 'large' target: VALUE operator: GREATER}",
        "success {range {key: 'large' at_revision: 1}}"
      })
  void aWriteDoesNotWaitForALongReadOfSingleKeys(String part) throws IOException {
    TestClient caller = new TestClient(node);
    caller.send(TestClient.put(1, "large", "v".repeat(1_000_000)));
    node.settle();
    String read = "id: %d txn {whole: true read: STALE %s}";
    caller.send(
        TextFormat.parse(read.formatted(2, part.repeat(20)), Operation.class).toBuilder(),
        TextFormat.parse(read.formatted(3, part), Operation.class).toBuilder(),
        TestClient.put(4, "other", ""));

    for (int i = 0; i < 8; i++) {
      node.finishWrites();
      node.clientsTurn();
    }
    assertThat(caller.answeredIds()).containsExactlyInAnyOrder(1L, 3L, 4L);
    node.settle();
    assertThat(caller.results.getLast().getTxn().getSucceeded()).isTrue();
    assertThat(caller.answeredIds()).endsWith(2L);
  }

  @Test
  void aReadSaysWhichRevisionsItCannotRead() throws IOException {
    for (int i = 0; i < 3; i++) {
      client.run("put {key: 'a'}");
    }
    client.run("compact {revision: 3}");

    assertThat(client.run("get {key: 'a' at_revision: 3}").getGet().getNewestRevision())
        .isEqualTo(4);
    assertThat(
            client.ask("get {key: 'a' at_revision: 3 after_compacted: true}").getError().getCode())
        .isEqualTo(ErrorCode.COMPACTED);
    assertThat(client.ask("range {key: 'a' at_revision: 5 whole {}}").getError().getReason())
        .isEqualTo(InvalidReason.FUTURE_REVISION);
    client.run("compact {revision: 4}");
    assertThat(client.run("get {key: 'a' at_revision: 4 after_compacted: true}").getGet().hasKv())
        .isTrue();
  }

  @Test
  void aRevisionThatARestoreSkippedCountsAsCompacted() throws IOException {
    node.restore();
    long after = client.run("put {key: 'a'}").getPut().getRevision();

    Error error = client.ask("get {key: 'a' at_revision: 7 after_compacted: true}").getError();

    assertThat(error.getCompacted().getCompactedRevision()).isEqualTo(after - 1);
  }

  @Test
  void nestedComparesSeeTheStateBeforeAndEachResultHasTheRevisionSoFar() throws IOException {
    TxnResponse txn =
        txn(
            """
            success {range {key: 'a'}}
            success {put {key: 'a' value: '1'}}
            success {txn {compares {key: 'a' target: VERSION} success {get {key: 'a'}}}}
            success {txn {compares {key: 'a' operator: NOT_EQUAL value: 'x'}}}
            success {range {key: 'a' at_revision: 1}}
            """);

    assertThat(txn.getResults(0).getRange().getNewestRevision()).isEqualTo(1);
    assertThat(txn.getResults(1).getPut().getRevision()).isEqualTo(2);
    assertThat(txn.getResults(2).getTxn().getResults(0).getGet().getKv().getVersion()).isEqualTo(1);
    assertThat(txn.getResults(3).getTxn().getSucceeded())
        .as("the value of an absent key")
        .isFalse();
    assertThat(txn.getResults(4).getRange())
        .isEqualTo(RangeResponse.newBuilder().setRevision(1).setNewestRevision(2).build());
  }

  @Test
  void aPutKeepsTheValueOrTheLeaseOfAKeyThatExists() throws IOException {
    long lease = client.run("grant_lease {ttl_millis: 60000}").getGrantLease().getLease();
    client.run("put {key: 'a' value: '1'}");

    txn("success {put {key: 'a' keep_value: true lease: " + lease + "}}");
    KeyValue old =
        txn("success {put {key: 'a' value: '2' keep_lease: true return_previous: true}}")
            .getResults(0)
            .getPut()
            .getPrevious();

    assertThat(old.getValue().toStringUtf8()).isEqualTo("1");
    assertThat(
            txn("compares {key: 'a' range_end: 'z' target: LEASE number: " + lease + "}")
                .getSucceeded())
        .isTrue();
    assertThat(
            refusal(
                    "success {range {key: 'a' at_revision: 99}} success {put {key: 'b' keep_value: true}}")
                .getReason())
        .isEqualTo(InvalidReason.NO_SUCH_KEY);
  }

  @Test
  void aFailedCompareAndPutTakesOneEntryAndAReadOfSingleKeysNone() throws IOException {
    assertThat(put("a", 2_048).hasError()).isFalse();
    String update = "compares {key: 'a' target: MOD_REVISION number: 1} failure {range {key: 'a'}}";
    long before = nextIndex();

    TxnResponse logged = txn(update + " success {put {key: 'a'}}");
    TxnResponse read = txn(update + " read: LINEARIZABLE");

    assertThat(nextIndex()).isEqualTo(before + 2);
    assertThat(logged.getResults(0).getRange().getKvs(0).getValue().size()).isEqualTo(2_048);
    assertThat(read.getResultsList()).isEqualTo(logged.getResultsList());
  }

  @Test
  void theLargestValueIsReadByEveryKindOfRequest() throws IOException {
    TestWatcher watcher = new TestWatcher(node);
    long revision = put("a", RequestLimits.ORIGINAL.valueBytes()).getTxn().getRevision();
    long session = client.run("open_session {}").getOpenSession().getSession();
    String replace =
        "once {session: " + session + " sequence: 1} put {key: 'a' return_previous: true}";

    List<KeyValue> found =
        List.of(
            client.run("get {key: 'a'}").getGet().getKv(),
            client.run("range {key: 'a' range_end: 'b'}").getRange().getKvs(0),
            client.run("txn {success {get {key: 'a'}}}").getTxn().getResults(0).getGet().getKv(),
            client.run("%s", replace).getPut().getPrevious(),
            client.run("%s", replace).getPut().getPrevious());
    watcher.start(TestWatcher.key(1, "a", revision));
    node.pass(100);

    assertThat(found)
        .allMatch(pair -> pair.getValue().size() == RequestLimits.ORIGINAL.valueBytes());
    assertThat(watcher.items.stream().mapToInt(WatchItem::getSerializedSize).sum())
        .isGreaterThan(RequestLimits.ORIGINAL.valueBytes());
    assertThat(put("a", RequestLimits.ORIGINAL.valueBytes() + 1).getError().getCode())
        .isEqualTo(ErrorCode.TOO_LARGE);
  }

  @Test
  void tooMuchIsRefusedAndNeverShortened() throws IOException {
    for (String key : List.of("a", "b", "c")) {
      assertThat(put(key, RequestLimits.ORIGINAL.valueBytes()).hasError()).isFalse();
    }
    String all = "key: 'a' range_end: 'z'";

    for (String steps :
        List.of(
            "success {put {key: 'z'}} success {range {" + all + "}}",
            "success {range {" + all + " limit: 1 whole {order: VALUE}}}",
            "success {range {" + all + " at_revision: 3 count_only: true}}",
            "success {delete {" + all + " return_previous: true}}",
            "compares {" + all + " operator: GREATER} failure {put {key: 'z'}}",
            "success {put {key: 'a' keep_value: true}}".repeat(3),
            "success {range {" + all + "}} read: STALE")) {
      assertThat(refusal(steps).getReason()).as(steps).isEqualTo(InvalidReason.ANSWER_TOO_LONG);
    }

    assertThat(client.ask("range {%s whole {}}", all).getError().getReason())
        .isEqualTo(InvalidReason.ANSWER_TOO_LONG);
    RangeResponse first = client.run("range {%s limit: 1 whole {order: VALUE}}", all).getRange();
    assertThat(first.getKvsCount()).isEqualTo(1);
    assertThat(first.getNewestRevision()).as("nothing was written").isEqualTo(4);
  }

  @Test
  void onlyATransactionThatRunsAsAReadPassesAnyNumberOfKeys() throws IOException {
    for (int part = 0; part < 3; part++) {
      TxnRequest.Builder puts = TxnRequest.newBuilder().setWhole(true);
      for (int i = 0; i < 3_400; i++) {
        TxnOperation.Builder nested =
            i % 100 == 0 ? puts.addSuccessBuilder() : puts.getSuccessBuilder(i / 100);
        nested
            .getTxnBuilder()
            .addSuccessBuilder()
            .getPutBuilder()
            .setKey(copyFromUtf8("k" + part + "/" + i));
      }
      assertThat(client.ask(Operation.newBuilder().setTxn(puts)).hasError()).isFalse();
    }
    String range = "success {range {key: 'k' range_end: 'l' keys_only: true}}";

    assertThat(txn(range + " read: STALE").getResults(0).getRange().getKvsCount())
        .isEqualTo(10_200);
    assertThat(refusal(range).getMessage()).contains("10,000 keys");
  }

  @Test
  void theSizeOfATransactionIsLimitedOnAllLevels() throws IOException {
    String gets = "success {get {key: 'a'}}".repeat(128);
    String ranges = "success {range {key: 'a' range_end: 'b'}}".repeat(128);

    assertThat(txn("success {txn {".repeat(31) + "}}".repeat(31)).getSucceeded()).isTrue();
    assertThat(refusal("failure {txn {".repeat(32) + "}}".repeat(32)).getMessage())
        .contains("32 levels");
    assertThat(refusal(("failure {txn {" + gets + "}}").repeat(32)).getTooLarge().getLimit())
        .isEqualTo(4_096);
    assertThat(refusal(("failure {txn {" + ranges + "}}").repeat(4)).getTooLarge().getLimit())
        .isEqualTo(384);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "read: STALE",
        "success {txn {}}",
        "success {put {key: 'a' keep_value: true}}",
        "success {put {key: 'a' keep_lease: true}}",
        "success {range {key: 'a' at_revision: 1}}",
        "success {range {key: 'a' whole {}}}",
        "compares {key: 'a' range_end: 'b'}",
        "compares {key: 'a' target: LEASE}",
        "compares {key: 'f' target: TOKEN number: 1}",
        "whole: true read: STALE failure {txn {failure {delete {key: 'a'}}}}",
        "whole: true success {txn {guards {fence: 'f' token: 1}}}",
        "whole: true success {put {key: 'a' value: 'v' keep_value: true}}",
        "whole: true success {range {key: 'a' limit: -1}}",
        "whole: true compares {key: 'f' target: TOKEN operator: LESS number: 1}"
      })
  void aFieldThatCannotTakeEffectIsRefusedAndNotIgnored(String fields) throws IOException {
    assertThat(client.ask("txn {%s}", fields).getError().getCode()).isEqualTo(ErrorCode.INVALID);
  }

  private TxnResponse txn(String fields) throws IOException {
    return client.run("txn {whole: true %s}", fields).getTxn();
  }

  private Error refusal(String fields) throws IOException {
    return client.ask("txn {whole: true %s}", fields).getError();
  }

  private Result put(String key, int valueBytes) throws IOException {
    TxnRequest.Builder txn = TxnRequest.newBuilder().setWhole(true);
    txn.addSuccessBuilder()
        .getPutBuilder()
        .setKey(copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[valueBytes]));
    return client.ask(Operation.newBuilder().setTxn(txn));
  }

  /** The id of a session is the index of its entry. */
  private long nextIndex() throws IOException {
    return client.run("open_session {}").getOpenSession().getSession();
  }
}
