package dev.palisade.kv.edge.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.ProtectRequest;
import org.junit.jupiter.api.Test;

class AuditedOperationTest {
  /** Requests that are refused because of their size are recorded, too. */
  @Test
  void anEndlessKeyIsRecordedOnlyAsFarAsAKeyMayBeLong() {
    ByteString prefix = ByteString.copyFrom(new byte[1 << 20]);
    Operation operation =
        Operation.newBuilder().setProtect(ProtectRequest.newBuilder().setPrefix(prefix)).build();
    assertThat(AuditedOperation.of(operation).subject().size()).isEqualTo(Limits.KEY_BYTES);
  }
}
