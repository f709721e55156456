package dev.palisade.kv.edge.write;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.palisade.kv.access.Caller;
import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.Operation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteCallerTest {
  @Test
  void theProofOfAWaitersKeyAllowsItsDeletion() throws Exception {
    assertThat(callerOf("txn { success { txn { failure { delete { key: 'k' } } } } }"))
        .isEqualTo(Caller.NODE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put { key: 'k' }",
        "txn { success { delete { key: 'other' } } }",
        "txn { success { delete { key: 'k' range_end: 'z' } } }",
        "txn { success { delete { key: 'k' return_previous: true } } }",
        "txn { success { delete { key: 'k' } } failure { txn { success { put { key: 'k' } } } } }"
      })
  void itAllowsNothingElse(String operation) throws Exception {
    assertThat(callerOf(operation)).isEqualTo(Caller.STRANGER);
  }

  private static Caller callerOf(String operation) throws TextFormat.ParseException {
    return WriteCaller.of(
        TextFormat.parse(operation, Operation.class),
        new Proof.WaiterKey(new byte[] {'k'}),
        Policy.OPEN);
  }
}
