package dev.palisade.test;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.GrantResponse;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.Result;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnomaliesTest {
  private final List<ObservedCall> calls = new ArrayList<>();
  private long now;

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void put(String key, String value, long revision, Guard... guards) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(bytes(key))
            .setValue(bytes(value))
            .addAllGuards(List.of(guards))
            .build();
    calls.add(
        new ObservedCall(
            ++now,
            ++now,
            Operation.newBuilder().setPut(put).build(),
            Result.newBuilder().setPut(PutResponse.newBuilder().setRevision(revision)).build()));
  }

  /** A read; a version of 0 means that it found nothing. */
  private void get(String key, String value, long version, long revision) {
    GetResponse.Builder answer = GetResponse.newBuilder().setRevision(revision);
    if (version > 0) {
      answer.setKv(
          KeyValue.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setModRevision(version));
    }
    calls.add(
        new ObservedCall(
            ++now,
            ++now,
            Operation.newBuilder().setGet(GetRequest.newBuilder().setKey(bytes(key))).build(),
            Result.newBuilder().setGet(answer).build()));
  }

  private void grant(String fence, long token) {
    calls.add(
        new ObservedCall(
            ++now,
            ++now,
            Operation.newBuilder().setGrant(GrantRequest.newBuilder().setFence(fence)).build(),
            Result.newBuilder().setGrant(GrantResponse.newBuilder().setToken(token)).build()));
  }

  private void txn(String request, String answer) throws IOException {
    calls.add(
        new ObservedCall(
            ++now,
            ++now,
            TextFormat.parse("txn {" + request + "}", Operation.class),
            TextFormat.parse("txn {" + answer + "}", Result.class)));
  }

  @Test
  void keptValuesNestedStepsAndStaleTransactionsAreUnderstood() throws IOException {
    put("a", "1", 1);
    txn("failure {put {key: 'a' keep_value: true}}", "revision: 2 results {put {revision: 2}}");
    get("a", "1", 2, 2);
    txn(
        "failure {txn {failure {delete {key: 'a'}}}}",
        "revision: 3 results {txn {results {delete {deleted: 1 revision: 3}}}}");
    get("a", "", 0, 3);
    txn("read: STALE", "revision: 1");
    assertThat(Anomalies.in(calls, true)).isEmpty();

    get("a", "1", 2, 3);
    assertThat(Anomalies.in(calls, true))
        .singleElement()
        .asString()
        .contains("version 3 had replaced");
  }

  @Test
  void rightAnswersAreNoAnomaly() {
    put("a", "1", 1);
    get("a", "1", 1, 1);
    put("a", "2", 3); // Somebody else wrote revision 2.
    get("a", "2", 3, 4);
    get("b", "", 0, 4);
    assertThat(Anomalies.in(calls, true)).isEmpty();
  }

  @Test
  void aReadOfThePastIsFound() {
    put("a", "1", 1);
    put("a", "2", 2);
    get("a", "1", 1, 1);
    assertThat(Anomalies.in(calls, true))
        .singleElement()
        .asString()
        .contains("get 'a' has revision 1, although put 'a' had returned 2 before it began");
  }

  @Test
  void aReplacedVersionAndAForeignValueAreFound() {
    put("a", "1", 1);
    put("a", "2", 2);
    get("a", "1", 1, 2);
    get("a", "x", 2, 2);
    assertThat(Anomalies.in(calls, true)).hasSize(2);
  }

  @Test
  void aLostWriteIsFoundUnlessSomebodyElseMayHaveDeletedIt() {
    put("a", "1", 1);
    get("a", "", 0, 1);
    assertThat(Anomalies.in(calls, true)).singleElement().asString().contains("finds nothing");
    assertThat(Anomalies.in(calls, false)).isEmpty();
  }

  @Test
  void twoWritesWithOneRevisionAreFound() {
    put("a", "1", 1);
    put("b", "1", 1);
    assertThat(Anomalies.in(calls, true)).anySatisfy(each -> assertThat(each).contains("both"));
  }

  @Test
  void aWriteWithAStaleTokenIsFound() {
    grant("f", 1);
    grant("f", 2);
    put("a", "late", 3, Guard.newBuilder().setFence("f").setToken(1).build());
    assertThat(Anomalies.in(calls, true))
        .singleElement()
        .asString()
        .contains("with token 1 of fence 'f', although token 2 had been granted");
  }
}
