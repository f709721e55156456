package dev.palisade.kv.etcd.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.palisade.proto.etcd.MemberRemoveRequest;
import dev.palisade.proto.etcd.TxnRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonRequestsTest {
  private static Message txn(String json) {
    return JsonRequests.parse(json, TxnRequest.getDefaultInstance());
  }

  @Test
  void bothSpellingsOfNamesNumbersAndConstantsAreRead() throws TextFormat.ParseException {
    Message read =
        txn(
            """
            {"compare": [{"key": "YQ==", "target": "MOD", "modRevision": "0"},
                         {"key": "_w", "result": 1, "version": -3, "value": null}],
             "retry": {"unknown": [1, {}]},
             "failure": [{"request_put": {"prev_kv": true}}]}""");

    String expected =
        """
        compare {key: "a" target: MOD mod_revision: 0}
        compare {key: "\\377" result: GREATER version: -3}
        failure {request_put {prev_kv: true}}""";
    assertThat(read).isEqualTo(TextFormat.parse(expected, TxnRequest.class));
  }

  @Test
  void anIdMayUseAll64Bits() {
    Message type = MemberRemoveRequest.getDefaultInstance();

    assertThat(JsonRequests.parse("{\"ID\":18446744073709551615}", type))
        .isEqualTo(MemberRemoveRequest.newBuilder().setID(-1).build());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"compare":[{"target":"MODE"}]}             | '$.compare[0].target': 'MODE' is not one of [
          {"compare":[{"key":"a b"}]}                 | 'a b' is not base64
          {"compare":[{"version":1e999999999}]}       | is not a whole number
          {"compare":[{"lease":9223372036854775808}]} | does not fit
          {"compare":{}}                              | expected an array
          {"compare":[null]}                          | expected an object
          {"compare":[                                | cut off
          {} {}                                       | malformed
          """)
  void aMistakeIsNamed(String json, String why) {
    assertThatThrownBy(() -> txn(json)).hasMessageContainingAll("INVALID_ARGUMENT: palisade:", why);
  }

  @Test
  void neitherDepthNorBreadthCanFillTheMemory() {
    assertThatThrownBy(() -> txn("{\"unknown\":" + "[".repeat(1_000) + "]".repeat(1_000) + "}"))
        .hasMessageContaining("nested too deeply");
    assertThatThrownBy(() -> txn("{\"compare\":[" + "{},".repeat(140_000) + "{}]}"))
        .hasMessageEndingWith("etcdserver: request is too large");
  }
}
