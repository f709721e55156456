package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.UnguardedDetail;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Errors as clients without our library see them. */
class ErrorStatusTest {
  @Test
  void anOverloadedNodeTellsGrpcClientsWhenToTryAgain() {
    StatusRuntimeException refused = ErrorStatus.of(WireErrors.overloaded("too much"));
    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(Objects.requireNonNull(refused.getTrailers()).get(ErrorStatus.PUSHBACK))
        .isEqualTo("20");
  }

  /** Clients accept 8 KiB of trailers. */
  @Test
  void anErrorThatQuotesLongKeysStillFitsIntoTheTrailers() {
    Error error =
        Error.newBuilder()
            .setCode(ErrorCode.UNGUARDED)
            .setMessage("key 0x" + "01".repeat(4_096) + " lies below a protected prefix")
            .setUnguarded(UnguardedDetail.newBuilder().setKey(ByteString.copyFrom(new byte[4_096])))
            .build();
    StatusRuntimeException refused = ErrorStatus.of(error);
    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
    assertThat(refused.getStatus().getDescription()).startsWith("key 0x0101").hasSizeLessThan(600);
    assertThat(Objects.requireNonNull(StatusProto.fromThrowable(refused)).getSerializedSize())
        .isLessThan(2_000);
  }
}
